#include "sim/host/start/image_files.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "sim/base/open_in_root.h"
#include "sim/host/files/cgroup_files.h"
#include "sim/host/files/name_files.h"
#include "sim/host/start/container_mounts.h"
#include "sim/host/start/mounts.h"
#include "sim/host/start/setup_report.h"
#include "sim/host/tracee/host_config.h"

namespace gyre {
namespace {

// The image's root, with the files that its mounts keep there.
void MountRoot(const StubPlan& plan) {
  const ImagePlan& image = *plan.image;
  if (plan.shifted) ShiftInodes();
  for (const char* path : {kImageUpper, kImageWork}) {
    if (mkdir(path, 0755) != 0) Refuse(SetupStep::kPrivateFiles);
  }
  const int original = open(image.root.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  CopyAttributes(original, kImageUpper);
  close(original);
  if (mount("overlay", kImageRoot, "overlay", MS_NOATIME, image.options.c_str()) != 0) Refuse(SetupStep::kImage);
  const int root = open(kImageRoot, O_PATH | O_DIRECTORY | O_CLOEXEC);
  for (const char* path : {"/dev", "/etc", "/proc", "/sys"}) Enter(root, path);
  for (const char* path : kEditableNameFiles) MakeFile(root, path);
  MakeFile(root, "/.dockerenv");
  Enter(root, "/tmp");
  chmod(".", 01777);
  Enter(root, kContainerOutput);
  chmod(".", 01777);  // programs of all users write their assertions there
  StoreParts(image, root);
  close(root);
}

// Discards the image's version and the edits of an earlier start. A mounted file stays.
void ResetNameFiles(const ImagePlan& image, int root) {
  for (const char* path : kEditableNameFiles) {
    if (std::ranges::any_of(image.parts, [&](const ImagePlan::Part& part) { return part.target == path; })) continue;
    const int file = OpenInRoot(root, path, O_RDWR | O_TRUNC | O_NOFOLLOW | O_CLOEXEC);  // O_WRONLY blocks on a FIFO
    const timespec times[2] = {image.file_time, image.file_time};
    futimens(file, times);
    close(file);
  }
}

void MountDevices(const StubPlan& plan, int root) {
  constexpr const char* kDevices[][2] = {{"/dev/full", "full"},       {"/dev/null", "null"}, {"/dev/random", "random"},
                                         {"/dev/urandom", "urandom"}, {"/dev/tty", "tty"},   {"/dev/zero", "zero"}};
  constexpr const char* kLinks[][2] = {{"/proc/self/fd", "fd"},       {"/proc/self/fd/0", "stdin"},
                                       {"/proc/self/fd/1", "stdout"}, {"/proc/self/fd/2", "stderr"},
                                       {"gyre-init", "gyre-fault"},   {"gyre-init", "gyre-stop-faults"},
                                       {"pts/ptmx", "ptmx"}};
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
  if (mkdir("pts", 0755) == 0) MountTerminals("pts");
  const int init = open("gyre-init", O_CREAT | O_WRONLY | O_CLOEXEC, 0755);
  const std::string_view program = plan.image->init;
  if (write(init, program.data(), program.size()) != static_cast<ssize_t>(program.size())) {
    Refuse(SetupStep::kPrivateFiles);
  }
  close(init);
}

// Mounts the directories that each start finds empty, and /dev, /proc and /sys.
void MountFresh(const StubPlan& plan, int root) {
  constexpr unsigned long kFlags = MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_NOATIME;
  MountDevices(plan, root);
  MountAt(root, "/dev/shm", "tmpfs", kFlags, plan.image->shm_options.c_str(), SetupStep::kPrivateFiles);
  MountParts(*plan.image, root, Lifetime::kFresh);
  const int sys = open("/sys", O_PATH | O_CLOEXEC);
  Enter(root, "/sys");
  if (!BindReadOnly(sys, ".")) Lose(SetupStep::kMountThrough);
  close(sys);
  MountAt(root, "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr, SetupStep::kProc);
}

}  // namespace

void MountImage(const StubPlan& plan) {
  if (mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) Refuse(SetupStep::kPrivateMounts);
  // An extra file system shifts the device numbers of later mounts.
  if (plan.shifted && mount("shift", kHiddenDirectory, "tmpfs", 0, "size=4k") != 0) Refuse(SetupStep::kPrivateFiles);
  MountHidden(plan);
  const ImagePlan& image = *plan.image;
  for (const char* path : {kImageRoot, kImageBase, kImageEmpty}) {
    if (mkdir(path, 0755) != 0) Refuse(SetupStep::kPrivateFiles);
  }
  const bool kept = plan.has_volume && move_mount(kVolume, "", AT_FDCWD, kImageRoot, MOVE_MOUNT_F_EMPTY_PATH) == 0;
  if (plan.has_volume && !kept) Lose(SetupStep::kKeptFiles);
  if (!kept) MountRoot(plan);
  if (mount(kImageRoot, kImageBase, nullptr, MS_BIND, nullptr) != 0) Refuse(SetupStep::kImageMount);
  MountSharedVolumes(image);
  const int root = open(kImageRoot, O_PATH | O_DIRECTORY | O_CLOEXEC);
  if (!kept) MountParts(image, root, Lifetime::kKept);
  ResetNameFiles(image, root);
  SendVolume(kImageRoot);
  MountFresh(plan, root);
  ProtectParts(image, root);
  if (fchdir(root) != 0 || syscall(SYS_pivot_root, ".", ".") != 0 || umount2(".", MNT_DETACH) != 0 || chdir("/") != 0) {
    Refuse(SetupStep::kImage);
  }
  close(root);
  ShowHardware(plan);
  if (!image.cgroup_files.empty() && !ShowFiles(kCgroupDirectory, image.cgroup_options.c_str(), image.cgroup_files)) {
    Lose(SetupStep::kCgroup);
  }
}

}  // namespace gyre
