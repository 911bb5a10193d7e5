// Caches the list of images in each archive. Without the cache, every run that passes the same archive would decompress
// it, only to find that its images are already in the store. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/containers/images/image_archive.h"

namespace gyre {

// Identifies one version of an archive file. Empty if the archive is not a regular file.
struct ArchiveState {
  std::string path = {};  // absolute
  int64_t bytes = 0;
  int64_t changed = 0;  // nanoseconds since 1970
  uint64_t inode = 0;
};
ArchiveState StateOf(const std::string& archive);

// The archive's images, without configurations and layers. Empty if this version of the archive is not cached.
std::vector<ArchivedImage> KnownImages(const std::string& store, const ArchiveState& state);
// The cache only saves time, so errors are ignored.
void RememberImages(const std::string& store, const ArchiveState& state, const std::vector<ArchivedImage>& images);
void ForgetArchives(const std::string& store);

}  // namespace gyre
