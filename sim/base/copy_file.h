// Copies files. Each function returns an errno, or 0. Any thread.
#pragma once

#include <sys/stat.h>

#include <set>
#include <string>

namespace gyre {

// Creates `to`.
int CopyContent(const std::string& from, const std::string& to, mode_t mode);
// Copies a file or a symbolic link, or creates a directory. A file keeps its times, on which builds and Python's caches
// depend. Skips other kinds of files, and unreadable ones.
int CopyEntry(const std::string& from, const struct stat& status, const std::string& to);
// Does that for all entries below `from`, except for the `omitted` paths.
int CopyEntries(const std::string& from, const std::string& to, const std::set<std::string>& omitted);

}  // namespace gyre
