// FileFacts: what an image says of a file beside its content, and how a file on this machine gets it. The id 0 of an
// image is whoever unpacks it; any other needs more ids than an ordinary user has (sim/host/start/user_namespace.h).
// One thread.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace gyre {

struct FileFacts {
  uint32_t mode = 0755;  // permissions with setuid, setgid and sticky bits
  uint32_t user = 0;
  uint32_t group = 0;
  int64_t seconds = 0;  // since 1970: when it was changed
  uint32_t nanoseconds = 0;
};

// Gives `name` in the directory `parent` the owner and the time of `facts` and, unless it is a symbolic link, the mode.
// An empty name means `parent` itself, opened for reading or writing. False: its owner is not known on this machine.
absl::StatusOr<bool> ApplyFacts(const FileFacts& facts, int parent, const std::string& name, bool is_link);

// Where a file is: its name, and the path of its directory from the image's root, "" being the root.
struct Place {
  std::string directory;
  std::string name;

  std::string path() const;
};
Place PlaceOf(const std::string& path);

// A path of `name` in an open directory that leads there whatever links are above it.
std::string PathBelow(int directory, const std::string& name);

// Opens a directory below `root`, "" being `root` itself. Links lead where they do when `root` is the root of all.
// Returns a descriptor of the caller's, or -1 with errno.
enum class Links : uint8_t { kFollowed, kRefused };
int OpenBelow(int root, const std::string& directory, Links links);

}  // namespace gyre
