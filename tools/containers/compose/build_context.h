// Detects that an image is older than the files that it is built from. Any thread.
#pragma once

#include <cstdint>
#include <set>
#include <string>

namespace gyre::compose {

// A file in the directory `context` that was modified after `built` (seconds since 1970), as a relative path. Empty if
// there is none. Skips the absolute paths in `skipped`, the matches of .dockerignore, and files that are rarely built
// into an image: hidden files, archives, caches, and gyre's results.
std::string FindNewerFile(const std::string& context, int64_t built, const std::set<std::string>& skipped);

}  // namespace gyre::compose
