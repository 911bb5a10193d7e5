#include "sim/host/start/moved_directories.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>

#include "sim/base/scoped_fd.h"
#include "sim/host/start/setup_report.h"

namespace gyre {
namespace {

constexpr size_t kMaxMoved = 8;

int CloneTree(int directory, const char* name) {
  return open_tree(directory, name, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);
}

void ShowAgain(int original, int cover, const char* name) {
  struct stat status = {};
  if (fstatat(original, name, &status, AT_SYMLINK_NOFOLLOW) != 0) return;
  if (std::array<char, PATH_MAX> target = {}; S_ISLNK(status.st_mode)) {
    if (readlinkat(original, name, target.data(), target.size() - 1) > 0) (void)!symlinkat(target.data(), cover, name);
    return;
  }
  if ((S_ISDIR(status.st_mode) ? mkdirat(cover, name, 0755) : mknodat(cover, name, S_IFREG | 0644, 0)) != 0) return;
  const ScopedFd tree(CloneTree(original, name));
  move_mount(tree.get(), "", cover, name, MOVE_MOUNT_F_EMPTY_PATH);
}

// Covers a read-only directory with a tmpfs that has the same entries. Returns that mount, which is still writable.
ScopedFd CoverDirectory(const char* path) {
  const ScopedFd original(open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const ScopedFd context(fsopen("tmpfs", FSOPEN_CLOEXEC));
  fsconfig(context.get(), FSCONFIG_SET_STRING, "mode", "755", 0);
  fsconfig(context.get(), FSCONFIG_CMD_CREATE, nullptr, nullptr, 0);
  ScopedFd cover(fsmount(context.get(), FSMOUNT_CLOEXEC, MOUNT_ATTR_NOATIME));
  if (move_mount(cover.get(), "", AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_SYMLINKS) != 0) return {};
  alignas(dirent64) std::array<char, 4096> bytes;
  for (int64_t size = 0; (size = syscall(SYS_getdents64, original.get(), bytes.data(), bytes.size())) > 0;) {
    for (int64_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(bytes.data() + at);
      at += entry->d_reclen;
      const bool is_dots = std::strcmp(entry->d_name, ".") == 0 || std::strcmp(entry->d_name, "..") == 0;
      if (!is_dots) ShowAgain(original.get(), cover.get(), entry->d_name);
    }
  }
  // A path lookup does not enter a mount on top of the root directory.
  if (std::strcmp(path, "/") == 0 && (fchdir(cover.get()) != 0 || chroot(".") != 0)) return {};
  return cover;
}

// Creates the directory and its parents. `*cover` gets the mount that was needed for that, if any.
bool MakeMountPoint(const std::string& path, ScopedFd* cover) {
  constexpr std::array<timespec, 2> kFixedTimes = {};
  std::array<char, PATH_MAX> parent = {'/'};
  std::array<char, PATH_MAX> child = {};
  if (path.size() >= child.size()) return false;
  for (size_t end = 1; end <= path.size(); ++end) {
    if (end < path.size() && path[end] != '/') continue;
    std::copy_n(path.begin(), end, child.begin());
    if (mkdir(child.data(), 0755) != 0 && errno != EEXIST) {
      *cover = CoverDirectory(parent.data());
      if (mkdir(child.data(), 0755) != 0) return false;
    }
    if (cover->valid()) utimensat(AT_FDCWD, parent.data(), kFixedTimes.data(), 0);
    parent = child;
  }
  return true;
}

}  // namespace

void ShowMovedDirectories(const StubPlan& plan) {
  const size_t count = std::min(plan.moved.size(), kMaxMoved);
  // All sources are opened first, because a recorded path may cover one of them.
  std::array<ScopedFd, kMaxMoved> trees;
  for (size_t i = 0; i < count; ++i) trees[i] = ScopedFd(CloneTree(AT_FDCWD, plan.moved[i].real.c_str()));
  std::array<ScopedFd, kMaxMoved> covers;
  for (size_t i = 0; i < count; ++i) {
    if (!trees[i].valid()) continue;  // it is in a private directory, and the program does not use it
    const std::string& path = plan.moved[i].shown;
    constexpr unsigned kFlags = MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_SYMLINKS;
    if (!MakeMountPoint(path, &covers[i]) || move_mount(trees[i].get(), "", AT_FDCWD, path.c_str(), kFlags) != 0) {
      Lose(SetupStep::kMovedDirectory, i);
    }
  }
  mount_attr attributes = {};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  for (const ScopedFd& cover : covers) {
    if (cover.valid()) mount_setattr(cover.get(), "", AT_EMPTY_PATH, &attributes, sizeof attributes);
  }
}

}  // namespace gyre
