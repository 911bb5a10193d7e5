#include "sim/host/start/machine_files.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "sim/host/files/project_scan.h"
#include "sim/host/start/container_init.h"
#include "sim/host/start/mounts.h"
#include "sim/host/start/moved_directories.h"
#include "sim/host/start/setup_report.h"

namespace gyre {
namespace {

constexpr char kEmptyLayer[] = "/proc/empty";  // in kHiddenDirectory

bool MakeDirectory(const StubPlan& plan, const char* path, mode_t mode) {
  return mkdir(path, mode) == 0 || (errno == EEXIST && plan.has_volume);
}

bool MountOverlay(const StubPlan& plan, size_t entry, int original, const char* path) {
  const MountThrough& through = plan.mounts.through[entry];
  const char* const upper = plan.upper_directories[entry].c_str();
  if (mkdir(upper, 0755) == 0) {
    CopyForeignFiles(through.foreign_files, original, upper);
    HidePythonCaches(through.python_directories, original, upper);
    CopyAttributes(original, upper);
  }
  // The working directory is the lower layer.
  if (through.is_copy) mkdir(kEmptyLayer, 0755);
  return MakeDirectory(plan, plan.work_directories[entry].c_str(), 0755) &&
         (through.is_copy ? chdir(kEmptyLayer) : fchdir(original)) == 0 &&
         mount("overlay", path, "overlay", MS_NOATIME, plan.overlay_options[entry].c_str()) == 0;
}

// The log of unsynced changes holds open files of this overlay, so a restart must not mount a second one.
void MountView(const StubPlan& plan) {
  const char* const path = plan.view_directory.c_str();
  for (size_t i = 0; i < plan.mounts.through.size(); ++i) {
    if (plan.mounts.through[i].layer != kViewLayer || mkdir(path, 0755) != 0) continue;
    if (!MountOverlay(plan, i, kFirstFree + static_cast<int>(i), path)) rmdir(path);
  }
}

// Mounts one entry of the plan; `original` is where its path led before the private directories covered it.
void ShowEntry(const StubPlan& plan, size_t entry, int original) {
  const MountThrough& through = plan.mounts.through[entry];
  const char* path = through.path.c_str();
  if (through.how == MountThrough::How::kSymlink) {
    const bool there = symlink(through.symlink_target.c_str(), path) == 0 || (errno == EEXIST && plan.has_volume);
    if (!there) Lose(SetupStep::kMountThrough, entry);
    return;
  }
  if (original < 0) return Lose(SetupStep::kMountThrough, entry);
  if (through.how == MountThrough::How::kReadOnlyFile) {
    int point = open(path, O_CREAT | O_WRONLY | O_CLOEXEC, 0644);
    if (point >= 0) close(point);
    if (!BindReadOnly(original, path)) Lose(SetupStep::kMountThrough, entry);
    return;
  }
  if (through.in_private_directory) mkdir(path, 0755);
  if (through.how == MountThrough::How::kReadOnlyDirectory) {
    if (!BindReadOnly(original, path)) Lose(SetupStep::kMountThrough, entry);
    return;
  }
  const char* upper = plan.upper_directories[entry].c_str();
  if (through.how == MountThrough::How::kEmpty) {
    const bool is_covered = MakeDirectory(plan, upper, 0755) && mount(upper, path, nullptr, MS_BIND, nullptr) == 0;
    if (!is_covered) Lose(SetupStep::kMountThrough, entry);
    return;
  }
  const bool is_mounted = through.layer == kViewLayer
                              ? mount(plan.view_directory.c_str(), path, nullptr, MS_BIND, nullptr) == 0
                              : MountOverlay(plan, entry, original, path);
  if (is_mounted) return;
  Lose(SetupStep::kCopyOnWrite, entry);
  if (through.in_private_directory && !BindReadOnly(original, path)) Lose(SetupStep::kMountThrough, entry);
}

// One hidden file system holds everything that the node may write, so one size limit covers it all. It is mounted on
// /proc while its parts are put in place, because that directory is sure to exist.
void MountPrivateFiles(const StubPlan& plan) {
  constexpr mode_t kByMkdir = 01777;  // the mode bits that mkdir sets
  // An extra file system shifts the device numbers of later mounts; the real /proc covers it.
  if (plan.shifted && mount("shift", kHiddenDirectory, "tmpfs", 0, "size=4k") != 0) Refuse(SetupStep::kPrivateFiles);
  bool kept = plan.has_volume;
  if (kept && move_mount(kVolume, "", AT_FDCWD, kHiddenDirectory, MOVE_MOUNT_F_EMPTY_PATH) != 0) {
    Lose(SetupStep::kKeptFiles);
    kept = false;
  }
  if (!kept) MountHidden(plan);
  if (plan.shifted && !kept) ShiftInodes();
  if (!kept) MountView(plan);
  SendVolume(kHiddenDirectory);
  for (size_t i = 0; i < plan.mounts.private_directories.size(); ++i) {
    const char* hidden = plan.hidden_directories[i].c_str();
    const PrivateDirectory& shown = plan.mounts.private_directories[i];
    // The paths are literals, and so they end in a null character.
    if (!MakeDirectory(plan, hidden, shown.mode) || mount(hidden, shown.path.data(), nullptr, MS_BIND, nullptr) != 0) {
      Refuse(SetupStep::kPrivateFiles);
    }
  }
  for (const DaemonDirectory& directory : plan.mounts.daemon_directories) {
    const char* path = directory.path.c_str();
    if (mkdir(path, directory.mode) != 0) continue;  // the node's own, from an earlier start
    if ((directory.user != 0 || directory.group != 0) && chown(path, directory.user, directory.group) != 0) {
      // The user namespace lacks the id. The directory stays owned by root, which the program runs as.
    }
    if ((directory.mode & ~kByMkdir) != 0) chmod(path, directory.mode);
  }
}

// Copies an index file and pads it with zeros, so that the size does not depend on the content.
void CopyIndex(const StubPlan& plan, size_t entry) {
  constexpr off_t kStep = 1 << 20;
  const int from = open(plan.mounts.indexes[entry].c_str(), O_RDONLY | O_CLOEXEC);
  const int copy = open(plan.index_copies[entry].c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0644);
  struct stat status{};
  bool done = copy >= 0 && fstat(from, &status) == 0;
  off_t copied = 0;
  while (done && copied < status.st_size) {
    done = sendfile(copy, from, &copied, static_cast<size_t>(status.st_size - copied)) > 0;
  }
  // Hide both the real time of this start and the time of the last installation, which may be after the run's date.
  const timespec times[2] = {};
  done = done && ftruncate(copy, (copied + kStep - 1) / kStep * kStep) == 0 && futimens(copy, times) == 0;
  if (!done) Lose(SetupStep::kIndex, entry);
  close(from);
  close(copy);
}

void WriteFaultCommand() {
  const std::string_view program = ContainerInitFile();
  const int file = open(kFaultCommandOnHost, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0755);
  const timespec times[2] = {};
  if (write(file, program.data(), program.size()) != std::ssize(program) || futimens(file, times) != 0) {
    Refuse(SetupStep::kPrivateFiles);
  }
  close(file);
}

// The copies live on a separate tmpfs, so they do not count against --max-files.
void CopyIndexes(const StubPlan& plan) {
  const size_t count = plan.mounts.indexes.size();
  const bool mounted = mount("gyre", kIndexCopies, "tmpfs", MS_NOSUID | MS_NODEV | MS_NOATIME, "mode=755") == 0;
  for (size_t i = 0; i < count; ++i) {
    if (mounted) {
      CopyIndex(plan, i);
    } else {
      Lose(SetupStep::kIndex, i);
    }
  }
  if (mounted && plan.has_fault_command) WriteFaultCommand();
  mount_attr attributes{};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  if (mounted) mount_setattr(AT_FDCWD, kIndexCopies, 0, &attributes, sizeof attributes);
}

}  // namespace

void MountMachineFiles(const StubPlan& plan) {
  if (mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) Refuse(SetupStep::kPrivateMounts);
  const size_t count = plan.mounts.through.size();
  // The originals get consecutive file descriptors from kFirstFree on. A failed open leaves a gap.
  for (size_t i = 0; i < count; ++i) {
    const int target = kFirstFree + static_cast<int>(i);
    int original = open(plan.mounts.through[i].path.c_str(), O_PATH | O_CLOEXEC);
    if (original >= 0 && original != target) {
      dup3(original, target, O_CLOEXEC);
      close(original);
    }
  }
  mount_attr attributes{};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  // Without this the node could write to real files. The attempt without namespaces has a WriteGuard instead.
  if (mount_setattr(AT_FDCWD, "/", AT_RECURSIVE, &attributes, sizeof attributes) != 0) Refuse(SetupStep::kReadOnlyTree);

  MountPrivateFiles(plan);
  for (size_t i = 0; i < count; ++i) {
    const int original = kFirstFree + static_cast<int>(i);
    ShowEntry(plan, i, fcntl(original, F_GETFD) < 0 ? -1 : original);
    close(original);
  }
  ShowHardware(plan);
  MountTerminals("/dev/pts");
  if (chdir("/") != 0) Refuse(SetupStep::kPrivateFiles);
  umount2(kHiddenDirectory, MNT_DETACH);
  if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0) {
    Lose(SetupStep::kProc);
    if (plan.shifted) umount2(kHiddenDirectory, MNT_DETACH);
  }
  CopyIndexes(plan);
  ShowMovedDirectories(plan);
}

}  // namespace gyre
