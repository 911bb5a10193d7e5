// Copies a checkout, with its ignored dependencies, its build directories and its repositories. One thread.
#pragma once

#include <sys/stat.h>

#include <map>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "tools/base/console.h"

namespace gyre {

// Returns the commit of each repository: of the main one, whose path is empty, and of the submodules, with paths such
// as
// "/lib". Each has its own directory .git in the copy, wherever the original keeps it. Omits the stored runs.
// Unless `machine` is empty, the objects are not copied: git will find the real files below that directory.
absl::StatusOr<std::map<std::string, std::string>> CopyCheckout(const std::string& from, const std::string& to,
                                                                const std::string& machine, const Console& console);

// `omitted` has absolute paths. Sets errno if it returns false.
bool CopyDirectory(const std::string& from, const std::string& to, const std::set<std::string>& omitted);
// Copies a file or a symbolic link, or creates a directory. Keeps the modification time, so that an incremental build
// continues. Skips other kinds of files, and unreadable ones. Returns an errno, or 0.
int CopyEntry(const std::string& from, const struct stat& status, const std::string& to);

}  // namespace gyre
