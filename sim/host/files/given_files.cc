#include "sim/host/files/given_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

// Returns an errno, or 0. Sockets and pipes are left out.
int CopyTree(NodeState& node, const std::string& from, const std::string& to) {
  struct stat status = {};
  if (stat(from.c_str(), &status) != 0) return errno;
  if (S_ISREG(status.st_mode)) {
    node.NoteOpened(from);
    std::error_code error;
    if (!std::filesystem::copy_file(from, to, error)) return error.value();
    return chmod(to.c_str(), (status.st_mode & S_IXUSR) != 0 ? 0755 : 0644) == 0 ? 0 : errno;
  }
  if (!S_ISDIR(status.st_mode)) return 0;
  if (mkdir(to.c_str(), 0755) != 0 || chmod(to.c_str(), 0755) != 0) return errno;
  absl::StatusOr<std::vector<std::string>> names = ListDirectory(from);
  if (!names.ok()) return EACCES;
  std::sort(names->begin(), names->end());
  for (const std::string& name : *names) {
    if (const int error = CopyTree(node, Concat(from, "/", name), Concat(to, "/", name)); error != 0) return error;
  }
  return 0;
}

}  // namespace

absl::Status CopyGivenFiles(NodeState& node, const std::string& directory) {
  for (const std::string& path : node.spec->files) {
    const int error = CopyTree(node, path, Concat(directory, "/", path.substr(path.rfind('/') + 1)));
    if (error == 0) continue;
    return absl::FailedPreconditionError(Concat("--files: ", FileError("copy", path, error).message(),
                                                error == ENOSPC ? "; --max-files gives nodes more space." : "."));
  }
  return absl::OkStatus();
}

}  // namespace gyre
