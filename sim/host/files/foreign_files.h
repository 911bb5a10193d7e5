// A user namespace maps only the caller's user and primary group. Overlayfs cannot copy up a file with another owner or
// group, so a write to it fails with EOVERFLOW. The stub copies such files to the upper directory before it mounts.
#pragma once

#include <sys/stat.h>

#include <string>
#include <vector>

namespace gyre {

struct ForeignFile {
  std::string path;  // relative
  struct stat status = {};
};

// The files and directories with unmapped ids that the caller may write, and their parents. Parents come first. Each
// run pays for the search and for the copies, so both have a limit.
std::vector<ForeignFile> FindForeignFiles(const std::string& directory);

// `lower` is a file descriptor of the directory. Makes only async-signal-safe calls.
void CopyForeignFiles(const std::vector<ForeignFile>& files, int lower, const char* upper);

}  // namespace gyre
