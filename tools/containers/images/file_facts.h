// FileFacts: the metadata of a file in an image, and how to apply it on this machine. Id 0 in an image maps to the user
// who unpacks it. Other ids need subordinate ids (sim/host/start/user_namespace.h). One thread.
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
  int64_t seconds = 0;  // modification time, since 1970
  uint32_t nanoseconds = 0;
};

// Gives `name` in the directory `parent` the owner and the time of `facts` and, unless it is a symbolic link, the mode.
// An empty name means `parent` itself, opened for reading or writing. Returns false if the owner cannot be set on this
// machine.
absl::StatusOr<bool> ApplyFacts(const FileFacts& facts, int parent, const std::string& name, bool is_link);

// Where a file is: its name, and the path of its directory from the image's root, "" being the root.
struct Place {
  std::string directory;
  std::string name;

  std::string path() const;
};
Place PlaceOf(const std::string& path);

// A path to `name` in an open directory that does not depend on symbolic links above that directory.
std::string PathBelow(int directory, const std::string& name);

// Opens a directory below `root`, or `root` itself for "". Symbolic links resolve as if `root` were "/". Returns a file
// descriptor that the caller owns, or -1 with errno.
enum class Links : uint8_t { kFollowed, kRefused };
int OpenBelow(int root, const std::string& directory, Links links);

}  // namespace gyre
