// The archives of `docker cp`, in memory. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace gyre::docker {

struct CopiedFile {
  char type = 'f';  // as in sim/init/file_copy.h
  int64_t mode = 0;
  int64_t user = 0;
  int64_t group = 0;
  int64_t time = 0;  // seconds since 1970
  std::string path = {};
  std::string data = {};  // the content, or the target of a link
};

// Reads a tar archive, which may be compressed. The paths of the result are relative and have no "..".
absl::StatusOr<std::vector<CopiedFile>> ReadTar(const std::string& bytes);
std::string WriteTar(const std::vector<CopiedFile>& files);

absl::Status ArchiveTooLarge();

}  // namespace gyre::docker
