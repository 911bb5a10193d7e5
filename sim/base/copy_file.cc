#include "sim/base/copy_file.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {

// std::filesystem::copy_file would report a full disk as EIO.
int CopyContent(const std::string& from, const std::string& to, mode_t mode) {
  const int source = open(from.c_str(), O_RDONLY | O_CLOEXEC);
  if (source < 0) return errno;
  const int target = open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  ssize_t sent = target >= 0 && fchmod(target, mode) == 0 ? 1 : -1;
  if (sent > 0 && ioctl(target, FICLONE, source) == 0) sent = 0;
  while (sent > 0 || (sent < 0 && errno == EINTR)) sent = sendfile(target, source, nullptr, 1 << 30);
  const int error = sent < 0 ? errno : 0;
  close(source);
  if (target >= 0) close(target);
  return error;
}

int CopyEntry(const std::string& from, const struct stat& status, const std::string& to) {
  std::error_code error;
  if (S_ISDIR(status.st_mode)) return mkdir(to.c_str(), (status.st_mode & ACCESSPERMS) | S_IRWXU) == 0 ? 0 : errno;
  if (S_ISLNK(status.st_mode)) std::filesystem::copy_symlink(from, to, error);
  // Docker leaves unreadable files in the volumes of a project.
  if (!S_ISREG(status.st_mode) || access(from.c_str(), R_OK) != 0) return error.value();
  if (const int failure = CopyContent(from, to, status.st_mode & ACCESSPERMS); failure != 0) return failure;
  const std::array<timespec, 2> times = {status.st_atim, status.st_mtim};
  return utimensat(AT_FDCWD, to.c_str(), times.data(), 0) == 0 ? 0 : errno;
}

int CopyEntries(const std::string& from, const std::string& to, const std::set<std::string>& omitted) {
  for (const std::string& name : ListDirectory(from).value_or(std::vector<std::string>())) {
    const std::string source = Concat(from, "/", name);
    struct stat status = {};
    if (omitted.contains(source) || lstat(source.c_str(), &status) != 0) continue;
    int error = CopyEntry(source, status, Concat(to, "/", name));
    if (error == 0 && S_ISDIR(status.st_mode)) error = CopyEntries(source, Concat(to, "/", name), omitted);
    if (error != 0) return error;
  }
  return 0;
}

}  // namespace gyre
