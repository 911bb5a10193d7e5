#include "sim/host/start/mount_owner.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstring>

namespace gyre {
namespace {

// Each level takes a file descriptor and 2 KiB of stack.
constexpr int kMaxDepth = 200;

bool NeedsOwner(mode_t mode, bool is_writable) {
  if (S_ISDIR(mode) && is_writable) return true;
  constexpr mode_t kReadAndExecute = S_IROTH | S_IXOTH;
  return (S_ISDIR(mode) || S_ISREG(mode)) && (mode >> 6 & kReadAndExecute) != (mode & kReadAndExecute);
}

void ChangeOwner(int directory, const char* name, FileOwner owner) {
  if (fchownat(directory, name, owner.user, owner.group, AT_SYMLINK_NOFOLLOW) != 0) {
    // The file belongs to another user of this machine, so the container cannot change it either.
  }
}

void SetOwnerBelow(int directory, FileOwner owner, bool is_writable, int depth) {
  alignas(dirent64) char entries[2048];
  for (long size; (size = syscall(SYS_getdents64, directory, entries, sizeof entries)) > 0;) {
    for (long at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries + at);
      const char* const name = entry->d_name;
      at += entry->d_reclen;
      struct stat status;
      if (std::strcmp(name, ".") == 0 || std::strcmp(name, "..") == 0) continue;
      if (fstatat(directory, name, &status, AT_SYMLINK_NOFOLLOW) != 0) continue;
      if (NeedsOwner(status.st_mode, is_writable)) ChangeOwner(directory, name, owner);
      if (!S_ISDIR(status.st_mode) || depth == kMaxDepth) continue;
      const int below = openat(directory, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
      if (below < 0) continue;
      SetOwnerBelow(below, owner, is_writable, depth + 1);
      close(below);
    }
  }
}

}  // namespace

void SetMountOwner(int directory, FileOwner owner, bool is_writable) {
  struct stat status;
  if (fstat(directory, &status) != 0 || owner == FileOwner{status.st_uid, status.st_gid}) return;
  ChangeOwner(directory, ".", owner);
  SetOwnerBelow(directory, owner, is_writable, 0);
}

}  // namespace gyre
