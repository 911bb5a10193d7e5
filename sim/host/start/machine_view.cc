// The view begins as a read-only copy of all mounts, so a directory that the steps below miss is still safe. Each
// topmost directory that the user can write to then gets an overlay. One overlay of / would not do: a user namespace
// may not overlay a directory that has a mount below it, and cannot copy up the directories of other users. A writable
// directory with a mount below it is therefore rebuilt from its entries.
//
// Nodes put their own overlays on the project and on the home directory. So the copy is an opaque directory in the
// upper layer, and not a mount below that home. Linux stacks only two overlays, and a container's root is the first.
// There the copy is a mount, and the home directory is copied too.
#include "sim/host/start/machine_view.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/copy_file.h"
#include "sim/base/file.h"
#include "sim/base/mounts.h"
#include "sim/base/project.h"
#include "sim/base/scoped_fd.h"
#include "sim/base/user_cache.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/start/capabilities.h"
#include "sim/host/start/mounts.h"
#include "sim/host/start/user_namespace.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

// The machine's root directory is the empty path.
class ViewBuilder {
 public:
  ViewBuilder(std::string scratch, std::string copy, std::string checkout)
      : scratch_(std::move(scratch)), copy_(std::move(copy)), checkout_(std::move(checkout)) {}

  // Sets errno if it returns false.
  bool Enter(bool has_commands) {
    FindWritable("");
    std::string home = has_commands ? home_ : "";
    if (!home.empty() && HasMountBelow(home)) home += "/.cache";  // as in PlanMounts
    const bool copies_home = IsOnOverlay(home) && !HasMountBelow(home) && !IsAtOrBelow(home, checkout_);
    if (mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 || chdir(scratch_.c_str()) != 0) return false;
    for (const char* name : {"disk", "machine", "memory", "root"}) mkdir(name, S_IRWXU);
    if (!Bind("/", "machine") || !Bind("machine", "root") || mount("gyre", "memory", "tmpfs", 0, nullptr) != 0)
      return false;
    for (const auto& [path, has_mounts] : writable_) {
      if (has_mounts && !Rebuild(path)) return false;
      // Overlayfs and NFS cannot hold an upper layer.
      if (!has_mounts && !Overlay(path, "disk")) Overlay(path, "memory");
    }
    if (copies_home && !CopyHome(home)) return false;
    // gyre's own cache stays real. It has the layers of images, which containers put in an overlay.
    if (mount(cache_.c_str(), ("machine" + cache_).c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0)
      MoveUserCacheDirectory(kMachineInView + RealPathOf(UserCacheDirectory()));
    const std::string machine = Concat("root", kMachineInView);
    return (shows_copy_ || mount(copy_.c_str(), ("root" + checkout_).c_str(), nullptr, MS_BIND, nullptr) == 0) &&
           mount("/proc", "root/proc", nullptr, MS_BIND | MS_REC, nullptr) == 0 &&
           mkdir(machine.c_str(), S_IRWXU) == 0 && mount("machine", machine.c_str(), nullptr, MS_MOVE, nullptr) == 0 &&
           chdir("root") == 0 && syscall(SYS_pivot_root, ".", ".") == 0 && umount2(".", MNT_DETACH) == 0;
  }

 private:
  static ScopedFd OpenPath(const std::string& path) { return ScopedFd(open(path.c_str(), O_PATH | O_CLOEXEC)); }
  static bool Bind(const std::string& from, const std::string& to) {
    return BindReadOnly(OpenPath(from).get(), to.c_str());
  }
  static bool IsOnOverlay(const std::string& path) {
    struct statfs system = {};
    return statfs(path.c_str(), &system) == 0 && system.f_type == OVERLAYFS_SUPER_MAGIC;
  }

  void FindWritable(const std::string& path) {
    constexpr int kSearchedDepth = 3;  // as in /mnt/data/me
    const bool is_on_way = IsAtOrBelow(checkout_, path) || IsAtOrBelow(scratch_, path) || IsAtOrBelow(home_, path) ||
                           IsAtOrBelow(kMachineInView, path);
    // An overlay would disconnect the sockets and devices in these directories.
    const bool is_special = path == "/dev" || path == "/proc" || path == "/run" || path == "/sys";
    const bool is_writable = !is_special && access((path + "/").c_str(), W_OK) == 0;
    if (path == checkout_) return;
    if (is_writable) writable_[path] = HasMountBelow(path);
    const bool is_near = !is_special && std::ranges::count(path, '/') < kSearchedDepth;
    if (is_writable ? !writable_[path] : !is_on_way && !is_near) return;
    std::error_code error;
    for (fs::directory_iterator at(path + "/", error); !error && at != fs::directory_iterator(); at.increment(error)) {
      if (std::error_code ignored; !at->is_symlink(ignored) && at->is_directory(ignored)) FindWritable(at->path());
    }
  }

  std::string MakeLayer(const char* place, const std::string& path) {
    const std::string layer = Concat(place, "/", ++layers_);
    for (const std::string& each : {layer, layer + "-work"}) mkdir(each.c_str(), S_IRWXU);
    CopyAttributes(OpenPath("machine" + path).get(), layer.c_str());
    return layer;
  }

  bool Rebuild(const std::string& path) {
    constexpr off_t kMaxCopiedBytes = 1 << 20;
    const std::string layer = MakeLayer("disk", path);
    if (mount(layer.c_str(), ("root" + path).c_str(), nullptr, MS_BIND, nullptr) != 0) return false;
    for (const std::string& name : ListDirectory("machine" + path).value_or(std::vector<std::string>())) {
      const std::string from = Concat("machine", path, "/", name);
      const std::string to = Concat("root", path, "/", name);
      struct stat status = {};
      if (lstat(from.c_str(), &status) != 0) continue;
      if (S_ISDIR(status.st_mode) || status.st_size <= kMaxCopiedBytes) CopyEntry(from, status, to);
      if (S_ISDIR(status.st_mode)) Bind(from, to);
      (void)!symlink(Concat(kMachineInView, path, "/", name).c_str(), to.c_str());  // unless it was copied
    }
    return true;
  }

  bool CopyHome(const std::string& home) {
    const std::string layer = MakeLayer("disk", home);
    const bool has_copy = IsAtOrBelow(checkout_, home);
    shows_copy_ = shows_copy_ || has_copy;
    errno = CopyEntries(home, layer, {cache_, checkout_, scratch_});
    return errno == 0 && (!has_copy || rename(copy_.c_str(), (layer + checkout_.substr(home.size())).c_str()) == 0) &&
           mount(layer.c_str(), ("root" + home).c_str(), nullptr, MS_BIND, nullptr) == 0;
  }

  bool Overlay(const std::string& path, const char* place) {
    const ScopedFd lower = OpenPath("machine" + path);
    const std::string upper = MakeLayer(place, path);
    const bool is_real_root = AvailableIds() == UINT32_MAX;
    bool has_copy = false;
    if (IsAtOrBelow(checkout_, path) && !IsOnOverlay(path)) {
      const fs::path inside = upper + checkout_.substr(path.size());
      if (MakeDirectories(inside.parent_path()).ok() && rename(copy_.c_str(), inside.c_str()) == 0) copy_ = inside;
      const char* const opaque = is_real_root ? "trusted.overlay.opaque" : "user.overlay.opaque";
      has_copy = setxattr(inside.c_str(), opaque, "y", 1, 0) == 0;
    }
    const std::string options = Concat("xino=on,lowerdir=/proc/self/fd/", lower.get(), ",upperdir=", upper,
                                       ",workdir=", upper, "-work", is_real_root ? "" : ",userxattr");
    if (mount("gyre", ("root" + path).c_str(), "overlay", 0, options.c_str()) != 0) return false;
    shows_copy_ = shows_copy_ || has_copy;
    return true;
  }

  const std::string scratch_;
  std::string copy_;
  const std::string checkout_;
  const std::string home_ = RealPathOf(std::getenv("HOME") == nullptr ? "" : std::getenv("HOME"));
  const std::string cache_ = RealPathOf(MakeOwnCache());
  std::map<std::string, bool> writable_;  // whether the directory has a mount below it
  int layers_ = 0;
  bool shows_copy_ = false;
};

// A socket does not work through an overlay. The daemon of a build tool would use the real files, so only Docker's
// socket is linked, and those that an environment variable names, as SSH_AUTH_SOCK does.
void LinkSockets() {
  for (const absl::string_view line : absl::StrSplit(ReadFile("/proc/net/unix").value_or(""), '\n')) {
    const std::string path(line.substr(std::min(line.find('/'), line.size())));
    bool is_wanted = path.ends_with("/docker.sock");
    for (char** each = environ; *each != nullptr; ++each) is_wanted |= std::string_view(*each).ends_with(path);
    if (std::error_code ignored;
        is_wanted && fs::is_socket(fs::symlink_status(path, ignored)) && unlink(path.c_str()) == 0)
      fs::create_symlink(kMachineInView + path, path, ignored);
  }
}

}  // namespace

bool MachineView::Prepare(bool needs_all_ids) {
  if (!CanMountOverlays()) return false;
  RememberPackageOwners();
  // Subordinate ids can be mapped only before any other user namespace.
  if (needs_all_ids) EnterUserNamespace();
  if (geteuid() != 0) EnterUserNamespaceAs(geteuid(), getegid());
  return true;
}

absl::StatusOr<std::unique_ptr<MachineView>> MachineView::Enter(const std::string& scratch, const std::string& copy,
                                                                const std::string& checkout, bool has_commands) {
  std::unique_ptr<MachineView> view(new MachineView);
  view->directory_ = RealPathOf(".");
  view->root_ = ScopedFd(open("/", O_PATH | O_CLOEXEC));
  // Only a namespace that this user owns can be entered again.
  if (unshare(CLONE_NEWNS) == 0) view->outside_ = ScopedFd(open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC));
  if (!view->outside_.valid() || unshare(CLONE_NEWNS) != 0 ||
      !ViewBuilder(scratch, copy, checkout).Enter(has_commands) || chdir(view->directory_.c_str()) != 0) {
    return FileError("mount a private copy of", checkout, errno);
  }
  LinkSockets();
  return view;
}

MachineView::~MachineView() {
  // A thread that was started meanwhile shares the root directory, and setns refuses that.
  if (unshare(CLONE_FS) == 0 && setns(outside_.get(), CLONE_NEWNS) == 0) MoveUserCacheDirectory("");
  (void)!chdir(directory_.c_str());
}

absl::Status MachineView::Export(const std::string& path, bool replaces) const {
  if (!Exists(path)) return absl::OkStatus();
  std::error_code error;
  const fs::path absolute = (fs::absolute(path, error) / "").parent_path();  // without a final slash
  const fs::path real = Concat("/proc/self/fd/", root_.get(), RealPathOf(absolute.parent_path())) / absolute.filename();
  if (replaces) unlink(real.c_str());
  if (Exists(real)) return absl::OkStatus();
  fs::create_directories(real.parent_path(), error);
  fs::copy(absolute, real, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
  return error ? FileError("write", path, error.value()) : absl::OkStatus();
}

}  // namespace gyre
