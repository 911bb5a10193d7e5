#include "sim/base/user_cache.h"

#include <cstdlib>

#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {

static std::string& MovedUserCache() {
  static std::string path;
  return path;
}

void MoveUserCacheDirectory(const std::string& path) { MovedUserCache() = path; }

std::string UserCacheDirectory() {
  if (!MovedUserCache().empty()) return MovedUserCache();
  if (const char* cache = std::getenv(kUserCacheVariable); cache != nullptr && cache[0] == '/') return cache;
  const char* home = std::getenv("HOME");
  return home != nullptr && home[0] == '/' ? Concat(home, "/.cache") : "";
}

std::string MakeOwnCache(const std::string& below) {
  const std::string cache = UserCacheDirectory();
  const std::string directory = Concat(cache, "/gyre", below.empty() ? "" : "/", below);
  return !cache.empty() && MakeDirectories(directory).ok() ? directory : "";
}

}  // namespace gyre
