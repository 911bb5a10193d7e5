#include "sim/host/files/given_files.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

// Returns an errno, or 0. std::filesystem::copy_file would report a full disk as EIO.
int CopyContent(const std::string& from, const std::string& to, mode_t mode) {
  const int source = open(from.c_str(), O_RDONLY | O_CLOEXEC);
  if (source < 0) return errno;
  const int target = open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  ssize_t sent = target >= 0 && fchmod(target, mode) == 0 ? 1 : -1;
  while (sent > 0 || (sent < 0 && errno == EINTR)) sent = sendfile(target, source, nullptr, 1 << 30);
  const int error = sent < 0 ? errno : 0;
  close(source);
  if (target >= 0) close(target);
  return error;
}

// Returns an errno, or 0. Sockets and pipes are left out.
int CopyTree(NodeState& node, const std::string& from, const std::string& to) {
  struct stat status = {};
  if (stat(from.c_str(), &status) != 0) return errno;
  if (S_ISREG(status.st_mode)) {
    node.NoteOpened(from);
    return CopyContent(from, to, (status.st_mode & S_IXUSR) != 0 ? 0755 : 0644);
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
    const std::string copy = Concat(directory, "/", path.substr(path.rfind('/') + 1));
    // A command runs in the user's directory, which often has the original.
    const int error = node.spec->command.has_value() && Exists(copy) ? 0 : CopyTree(node, path, copy);
    if (error == 0) continue;
    return absl::FailedPreconditionError(Concat("--files: ", FileError("copy", path, error).message(),
                                                error == ENOSPC ? "; --max-files gives nodes more space." : "."));
  }
  return absl::OkStatus();
}

}  // namespace gyre
