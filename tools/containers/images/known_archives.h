// What is in archives that were read before. Who passes the same archive to each run would otherwise wait each time
// until it is uncompressed, only to learn that its images are in the store. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/containers/images/image_archive.h"

namespace gyre {

// An archive as it was at one time. Empty: it is no file.
struct ArchiveState {
  std::string path = {};  // absolute
  int64_t bytes = 0;
  int64_t changed = 0;  // nanoseconds since 1970
  uint64_t inode = 0;
};
ArchiveState StateOf(const std::string& archive);

// Its images, without their configurations and layers; none if it was not read in this state.
std::vector<ArchivedImage> KnownImages(const std::string& store, const ArchiveState& state);
// It only saves time, so errors are ignored.
void RememberImages(const std::string& store, const ArchiveState& state, const std::vector<ArchivedImage>& images);
void ForgetArchives(const std::string& store);

}  // namespace gyre
