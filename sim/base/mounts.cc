#include "sim/base/mounts.h"

#include <fstream>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace gyre {

bool HasMountBelow(const std::string& directory) {
  std::ifstream mounts("/proc/self/mounts");
  for (std::string line; std::getline(mounts, line);) {
    const std::vector<std::string> fields = absl::StrSplit(line, ' ');
    if (fields.size() > 1 && absl::StrReplaceAll(fields[1], {{"\\040", " "}}).starts_with(directory + "/")) return true;
  }
  return false;
}

}  // namespace gyre
