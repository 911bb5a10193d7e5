#include "sim/host/tracee/copy_paths.h"

#include <algorithm>
#include <string_view>

#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/host/tracee/host_config.h"

namespace gyre {
namespace {

constexpr std::string_view kCopySuffix = "-copy";

}  // namespace

std::string PlaceOfCopy(const std::string& node_directory) { return Concat(node_directory, kCopySuffix); }

std::string WithOriginalPaths(std::string text) {
  constexpr size_t kNodeBytes = std::string_view(kNodeDirectory).size() + std::string_view("/000/000").size();
  for (size_t at = text.find(kNodeDirectory); at != std::string::npos; at = text.find(kNodeDirectory, at + 1)) {
    const std::string_view rest = std::string_view(text).substr(std::min(at + kNodeBytes, text.size()));
    if (IsAtOrBelow(rest, kCopySuffix)) text.erase(at, kNodeBytes + kCopySuffix.size());
  }
  return text;
}

bool IsFileOfGyre(const std::string& path) {
  constexpr size_t kStandInBytes = std::string_view("/tmp/.g00").size();
  return IsAtOrBelow(path, kNodeDirectory) ||
         (path.starts_with("/tmp/.g") && (path.size() == kStandInBytes || path.ends_with(kAgentSuffix)));
}

}  // namespace gyre
