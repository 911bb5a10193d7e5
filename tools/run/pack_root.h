// ScopedPackRoot: while it lives, the files of an unpacked pack are the calling thread's root directory. So the host
// finds programs and plans mounts exactly as it did on the machine that made the pack. One thread.
#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "sim/base/input_watch.h"
#include "sim/base/scoped_fd.h"

namespace gyre {

inline std::string RootOfPack(const std::string& pack) { return pack + "/root"; }
// In that root, each image is in a directory here that is named after its digest. Nodes have their own /run.
inline constexpr char kImagesInPack[] = "/run/gyre-images";
inline std::string ImageInPack(const std::string& digest) {
  return std::string(kImagesInPack) + "/" + digest.substr(digest.find(':') + 1);
}

class ScopedPackRoot {
 public:
  // Does nothing if `pack` is empty, or within another such scope. Moves the process into a user namespace for good.
  explicit ScopedPackRoot(const std::string& pack);
  ~ScopedPackRoot();
  ScopedPackRoot(const ScopedPackRoot&) = delete;
  ScopedPackRoot& operator=(const ScopedPackRoot&) = delete;

  const absl::Status& status() const { return status_; }

 private:
  bool Enter(const std::string& root);

  absl::Status status_;
  ScopedFd outside_;  // the mount namespace to return to
  ScopedFd directory_;
  ScopedFd cache_;
  std::optional<UnwatchedDirectory> unwatched_;  // only gyre changes the files of a pack
  std::string cache_path_;                       // outside the pack
};

}  // namespace gyre
