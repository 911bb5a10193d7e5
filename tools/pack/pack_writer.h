// Writes the archive of a pack. One thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/pack/pack_contents.h"

namespace gyre {

struct PackParts {
  std::map<std::string, std::string> run;  // the content of each file of the run's directory, by relative path
  PackContents files;
  std::map<std::string, std::string> images;  // the directory of each image's files, by digest
};

// `file` is borrowed. Errors are clauses.
absl::Status WritePack(const PackParts& parts, int file);

}  // namespace gyre
