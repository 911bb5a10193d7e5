// Links in an image lead from its own root on, as they will for its programs. So nothing here follows a path of the
// image from ours: each is opened below the image's root, and what is mounted there is mounted on the descriptor.
#include "sim/host/start/image_files.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "sim/base/open_in_root.h"
#include "sim/host/start/mounts.h"
#include "sim/host/start/setup_report.h"
#include "sim/host/tracee/host_config.h"

namespace gyre {
namespace {

constexpr size_t kMostImagePathBytes = 4096;

int OpenBelow(int root, const char* path, uint64_t flags) {
  return OpenInRoot(root, path, flags | O_PATH | O_CLOEXEC);
}

// Makes `length` characters of the path a directory, with all that lead to it, and enters it.
void Enter(int root, const char* path, size_t length) {
  char part[kMostImagePathBytes];
  if (length >= sizeof part) {
    errno = ENAMETOOLONG;
    Refuse(SetupStep::kPrivateFiles);
  }
  int directory = OpenBelow(root, "/", O_DIRECTORY);
  for (size_t begin = 1; begin <= length;) {
    size_t end = begin;
    while (end < length && path[end] != '/') ++end;
    std::memcpy(part, path, end);
    part[end] = '\0';
    int next = OpenBelow(root, part, O_DIRECTORY);
    if (next < 0 && errno == ENOENT && mkdirat(directory, part + begin, 0755) == 0) {
      next = OpenBelow(root, part, O_DIRECTORY);
    }
    if (next < 0) Refuse(SetupStep::kPrivateFiles);
    close(directory);
    directory = next;
    begin = end + 1;
  }
  if (fchdir(directory) != 0) Refuse(SetupStep::kPrivateFiles);
  close(directory);
}
void Enter(int root, const char* path) { Enter(root, path, std::strlen(path)); }

// Enters the directory of a file, and returns the file's name.
const char* EnterDirectoryOf(int root, const char* path) {
  const char* const slash = std::strrchr(path, '/');
  Enter(root, path, static_cast<size_t>(slash - path));
  return slash + 1;
}

// Puts a copy of a file of this machine into the container.
void CopyFile(int root, const char* source, const char* target) {
  const char* const name = EnterDirectoryOf(root, target);
  const int from = open(source, O_RDONLY | O_CLOEXEC);
  unlinkat(AT_FDCWD, name, 0);
  const int to = open(name, O_CREAT | O_EXCL | O_WRONLY | O_NOFOLLOW | O_CLOEXEC, 0644);
  struct stat status {};
  bool done = to >= 0 && fstat(from, &status) == 0 && fchmod(to, status.st_mode & 07777) == 0;
  for (off_t copied = 0; done && copied < status.st_size;) {
    done = sendfile(to, from, &copied, static_cast<size_t>(status.st_size - copied)) > 0;
  }
  const timespec times[2] = {status.st_mtim, status.st_mtim};
  if (!done || futimens(to, times) != 0) Refuse(SetupStep::kImageMount);
  close(from);
  close(to);
}

void MakeFile(int root, const char* path) {
  const int file = openat(AT_FDCWD, EnterDirectoryOf(root, path), O_CREAT | O_WRONLY | O_NOFOLLOW | O_CLOEXEC, 0644);
  if (file >= 0) close(file);
}

// Mounts on the directory.
void MountAt(int root, const char* path, const char* type, unsigned long flags, const char* options, SetupStep step) {
  Enter(root, path);
  if (mount(type, ".", type, flags, options) != 0) Refuse(step);
}

// Mounts a volume that another container has made. What the caller had is used up, so it gets another one back.
void ShowShared(int root, const ImagePlan::Part& part) {
  const char* const target = part.mount.target.c_str();
  Enter(root, target);
  if (move_mount(kFirstFree + part.shared, "", AT_FDCWD, ".", MOVE_MOUNT_F_EMPTY_PATH) != 0) {
    Refuse(SetupStep::kImageMount);
  }
  Enter(root, target);
  SendVolume(".");
}

void ShowPart(int root, const ImagePlan::Part& part) {
  const char* const target = part.mount.target.c_str();
  if (part.is_made) return ShowShared(root, part);
  if (part.mount.kind == Mount::Kind::kVolume && part.shared < 0) return Enter(root, target);
  if (!part.is_directory) return CopyFile(root, part.mount.source.c_str(), target);
  if (mkdir(part.upper.c_str(), 0755) != 0 || mkdir(part.work.c_str(), 0755) != 0) Refuse(SetupStep::kImageMount);
  const int original = open(part.lower.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  CopyAttributes(original, part.upper.c_str());
  close(original);
  const unsigned long flags = part.mount.read_only ? MS_RDONLY : 0;
  MountAt(root, target, "overlay", MS_NOATIME | flags, part.options.c_str(), SetupStep::kImageMount);
  if (part.shared < 0) return;
  Enter(root, target);
  SendVolume(".");
}

// The image's root, with all that outlives the container's programs.
void MountKept(const StubPlan& plan) {
  const ImagePlan& image = *plan.image;
  if (plan.shifted) ShiftInodes();
  for (const char* path : {kImageUpper, kImageWork, kImageEmpty}) {
    if (mkdir(path, 0755) != 0) Refuse(SetupStep::kPrivateFiles);
  }
  const int original = open(image.root.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  CopyAttributes(original, kImageUpper);
  close(original);
  if (mount("overlay", kImageRoot, "overlay", MS_NOATIME, image.options.c_str()) != 0) Refuse(SetupStep::kImage);
  const int root = open(kImageRoot, O_PATH | O_DIRECTORY | O_CLOEXEC);
  for (const char* path : {"/dev", "/etc", "/proc", "/sys"}) Enter(root, path);
  for (const char* path : {"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"}) MakeFile(root, path);
  Enter(root, "/tmp");
  chmod(".", 01777);
  Enter(root, kContainerOutput);
  chmod(".", 01777);  // programs of all users write their assertions there
  for (const ImagePlan::Part& part : image.parts) {
    if (part.mount.kind != Mount::Kind::kMemory && !part.is_fresh) ShowPart(root, part);
  }
  close(root);
}

void MountDevices(const StubPlan& plan, int root) {
  constexpr const char* kDevices[][2] = {{"/dev/full", "full"},     {"/dev/null", "null"}, {"/dev/random", "random"},
                                         {"/dev/urandom", "urandom"}, {"/dev/tty", "tty"},   {"/dev/zero", "zero"}};
  constexpr const char* kLinks[][2] = {{"/proc/self/fd", "fd"},
                                       {"/proc/self/fd/0", "stdin"},
                                       {"/proc/self/fd/1", "stdout"},
                                       {"/proc/self/fd/2", "stderr"},
                                       {"gyre-init", "gyre-stop-faults"}};
  MountAt(root, "/dev", "tmpfs", MS_NOSUID | MS_NOATIME, "mode=755,size=16m", SetupStep::kPrivateFiles);
  Enter(root, "/dev");
  for (const auto& [device, name] : kDevices) {
    const int original = open(device, O_PATH | O_CLOEXEC);
    if (original < 0 && errno == ENOENT) continue;
    const int point = open(name, O_CREAT | O_WRONLY | O_CLOEXEC, 0666);
    if (original < 0 || point < 0 || !BindReadOnly(original, name)) Lose(SetupStep::kDevice);
    close(original);
    close(point);
  }
  for (const auto& [target, name] : kLinks) {
    if (symlink(target, name) != 0) Refuse(SetupStep::kPrivateFiles);
  }
  const int init = open("gyre-init", O_CREAT | O_WRONLY | O_CLOEXEC, 0755);
  const std::string_view program = plan.image->init;
  if (write(init, program.data(), program.size()) != static_cast<ssize_t>(program.size())) {
    Refuse(SetupStep::kPrivateFiles);
  }
  close(init);
}

// Mounts the directories that each start finds empty, and /dev, /proc and /sys.
void MountFresh(const StubPlan& plan, int root) {
  constexpr unsigned long kFlags = MS_NOSUID | MS_NODEV | MS_NOATIME;
  MountDevices(plan, root);
  MountAt(root, "/dev/shm", "tmpfs", kFlags, plan.tmpfs_options.c_str(), SetupStep::kPrivateFiles);
  Enter(root, "/dev/shm");
  chmod(".", 01777);
  for (const ImagePlan::Part& part : plan.image->parts) {
    if (part.is_fresh && part.mount.kind != Mount::Kind::kMemory) ShowPart(root, part);
    if (part.mount.kind != Mount::Kind::kMemory) continue;
    const char* const target = part.mount.target.c_str();
    MountAt(root, target, "tmpfs", kFlags, plan.tmpfs_options.c_str(), SetupStep::kImageMount);
    Enter(root, target);
    chmod(".", 01777);
  }
  const int sys = open("/sys", O_PATH | O_CLOEXEC);
  Enter(root, "/sys");
  if (!BindReadOnly(sys, ".")) Lose(SetupStep::kMountThrough);
  close(sys);
  MountAt(root, "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr, SetupStep::kProc);
}

}  // namespace

void MountImage(const StubPlan& plan) {
  if (mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) Refuse(SetupStep::kPrivateMounts);
  // One file system more shifts the device numbers of those that follow.
  if (plan.shifted && mount("shift", kHiddenDirectory, "tmpfs", 0, "size=4k") != 0) Refuse(SetupStep::kPrivateFiles);
  MountHidden(plan);
  if (mkdir(kImageRoot, 0755) != 0) Refuse(SetupStep::kPrivateFiles);
  const bool kept = plan.has_volume && move_mount(kVolume, "", AT_FDCWD, kImageRoot, MOVE_MOUNT_F_EMPTY_PATH) == 0;
  if (plan.has_volume && !kept) Lose(SetupStep::kKeptFiles);
  if (!kept) MountKept(plan);
  SendVolume(kImageRoot);
  const int root = open(kImageRoot, O_PATH | O_DIRECTORY | O_CLOEXEC);
  MountFresh(plan, root);
  if (fchdir(root) != 0 || syscall(SYS_pivot_root, ".", ".") != 0 || umount2(".", MNT_DETACH) != 0 ||
      chdir("/") != 0) {
    Refuse(SetupStep::kImage);
  }
  close(root);
  ShowProcessors(plan);
}

}  // namespace gyre
