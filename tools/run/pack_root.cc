#include "tools/run/pack_root.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/user_cache.h"
#include "sim/host/host.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

// Programs outside the simulation may need temporary files.
void MountTemporaryDirectory(const char* path) {
  if (std::error_code error; std::filesystem::is_empty(path, error)) mount("tmp", path, "tmpfs", 0, "mode=1777");
}

}  // namespace

ScopedPackRoot::ScopedPackRoot(const std::string& pack) {
  if (pack.empty() || Exists(kPackMark)) return;
  if (!IsDirectory(RootOfPack(pack))) {
    status_ = absl::NotFoundError(Concat("This run needs the files of a pack, which are no longer in ",
                                         EscapeForTerminal(pack), ". Replay that pack once to unpack them again."));
    return;
  }
  EnterUserNamespace();
  unwatched_.emplace("");
  if (Enter(RootOfPack(pack))) return;
  status_ = absl::PermissionDeniedError(Concat("A pack needs a mount namespace, which this machine denies (",
                                               std::strerror(errno), "). Run `gyre doctor` for the fix."));
}

bool ScopedPackRoot::Enter(const std::string& root) {
  // Only a namespace that this user owns can be entered again.
  static const bool kOwnsNamespace = unshare(CLONE_NEWNS) == 0;
  if (!kOwnsNamespace) return false;
  // gyre's cache stays outside the pack.
  cache_path_ = UserCacheDirectory();
  cache_ = ScopedFd(open(cache_path_.c_str(), O_PATH | O_CLOEXEC));
  directory_ = ScopedFd(open(".", O_PATH | O_CLOEXEC));
  outside_ = ScopedFd(open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC));
  if (!outside_.valid()) return false;
  MoveUserCacheDirectory(Concat("/proc/self/fd/", cache_.get()));
  if (unshare(CLONE_NEWNS) != 0 || mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
      mount(root.c_str(), root.c_str(), nullptr, MS_BIND, nullptr) != 0 || chdir(root.c_str()) != 0) {
    return false;
  }
  mount_attr attributes = {};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  if (mount_setattr(AT_FDCWD, ".", 0, &attributes, sizeof attributes) != 0) return false;
  for (const char* path : {"/dev", "/proc", "/sys"}) {
    if (mount(path, path + 1, nullptr, MS_BIND | MS_REC, nullptr) != 0 && errno != ENOENT) return false;
  }
  if (mount(".", "/", nullptr, MS_MOVE, nullptr) != 0 || chroot(".") != 0) return false;
  MountTemporaryDirectory("/tmp");
  MountTemporaryDirectory("/var/tmp");
  return true;
}

ScopedPackRoot::~ScopedPackRoot() {
  if (!outside_.valid()) return;
  // A thread that was started meanwhile shares the root directory, and setns refuses that.
  CHECK(unshare(CLONE_FS) == 0 && setns(outside_.get(), CLONE_NEWNS) == 0);
  (void)!fchdir(directory_.get());
  MoveUserCacheDirectory(cache_path_);
}

}  // namespace gyre
