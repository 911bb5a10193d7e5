#include "tools/containers/compose/place.h"

#include <cstdlib>
#include <filesystem>

namespace gyre::compose {

std::string NormalPath(const std::string& path) {
  std::string normal = (std::filesystem::path("/") / path).lexically_normal().string();
  if (normal.size() > 1 && normal.ends_with('/')) normal.pop_back();
  return normal;
}

std::string AbsolutePath(const std::string& path) {
  std::error_code error;
  return NormalPath(std::filesystem::absolute(path, error).string());
}

std::string PathAt(const Place& place, const std::string& path) {
  if (path.starts_with('/')) return NormalPath(path);
  const char* home = std::getenv("HOME");
  const bool is_at_home = path == "~" || path.starts_with("~/");
  return NormalPath(is_at_home ? Concat(home == nullptr ? "" : home, path.substr(1))
                               : Concat(*place.directory, "/", path));
}

}  // namespace gyre::compose
