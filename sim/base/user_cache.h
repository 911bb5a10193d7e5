// The directory for results that gyre can compute again. Any thread.
#pragma once

#include <string>

namespace gyre {

inline constexpr char kUserCacheVariable[] = "XDG_CACHE_HOME";

// The variable's value, or else ~/.cache. Empty if neither is an absolute path.
std::string UserCacheDirectory();

// From now on, this process and its forks find that directory at `path`. Other programs do not. An empty path undoes
// that. One thread.
void MoveUserCacheDirectory(const std::string& path);

// Creates gyre's directory there, with `below` in it. Returns its path, or an empty string if that fails.
std::string MakeOwnCache(const std::string& below = "");

}  // namespace gyre
