#include "sim/host/files/foreign_files.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <array>
#include <climits>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/scoped_fd.h"

namespace gyre {

std::vector<ForeignFile> FindForeignFiles(const std::string& directory) {
  constexpr size_t kMaxSearchedFiles = 5000;
  constexpr off_t kMaxCopiedBytes = 32 << 20;
  if (geteuid() == 0) return {};
  std::vector<ForeignFile> all = {{"."}};
  all[0].status.st_mode = S_IFDIR;
  std::set<std::string> needed;
  off_t bytes = 0;
  // Breadth first, because tests rarely write to deep directories.
  for (size_t i = 0; i < all.size() && all.size() < kMaxSearchedFiles; ++i) {
    const std::string parent = all[i].path;
    if (!S_ISDIR(all[i].status.st_mode) || parent.ends_with("/.git")) continue;
    for (const std::string& name : ListDirectory(Concat(directory, "/", parent)).value_or(std::vector<std::string>())) {
      auto& [path, status] = all.emplace_back(ForeignFile{Concat(parent, "/", name)});
      const std::string absolute = Concat(directory, "/", path);
      if (lstat(absolute.c_str(), &status) != 0 || (status.st_uid == geteuid() && status.st_gid == getegid())) continue;
      const bool fits =
          S_ISDIR(status.st_mode) || (S_ISREG(status.st_mode) && bytes + status.st_size < kMaxCopiedBytes);
      if (!fits || access(absolute.c_str(), R_OK | W_OK) != 0) continue;
      bytes += status.st_size;
      for (std::string each = path; each != "."; each.resize(each.rfind('/'))) needed.insert(each);
    }
  }
  std::erase_if(all, [&](const ForeignFile& file) { return !needed.contains(file.path); });
  return all;
}

void CopyForeignFiles(const std::vector<ForeignFile>& files, int lower, const char* upper) {
  const ScopedFd target(files.empty() ? -1 : open(upper, O_PATH | O_CLOEXEC));
  for (const auto& [path, status] : files) {
    if (S_ISDIR(status.st_mode)) {
      mkdirat(target.get(), path.c_str(), S_IRWXU);
      continue;
    }
    if (std::array<char, PATH_MAX> link = {}; S_ISLNK(status.st_mode)) {
      if (readlinkat(lower, path.c_str(), link.data(), link.size() - 1) > 0)
        (void)!symlinkat(link.data(), target.get(), path.c_str());
      continue;
    }
    const ScopedFd from(openat(lower, path.c_str(), O_RDONLY | O_CLOEXEC));
    const ScopedFd to(openat(target.get(), path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, S_IRWXU));
    // A partial copy would hide the real file.
    ssize_t sent = 1;
    while (sent > 0) sent = sendfile(to.get(), from.get(), nullptr, 1 << 30);
    if (sent < 0) unlinkat(target.get(), path.c_str(), 0);
  }
  for (const auto& [path, status] : files) {
    const std::array<timespec, 2> times = {status.st_atim, status.st_mtim};
    if (!S_ISLNK(status.st_mode)) fchmodat(target.get(), path.c_str(), status.st_mode & ACCESSPERMS, 0);
    utimensat(target.get(), path.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  }
}

}  // namespace gyre
