#include "sim/host/start/mounts.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "sim/host/start/setup_report.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {

bool WriteFile(const char* path, const std::string& text) {
  int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0444);
  if (fd < 0) return false;
  bool written = write(fd, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  int error = errno;
  close(fd);
  errno = error;
  return written;
}

bool BindReadOnly(int original, const char* path) {
  int tree = open_tree(original, "", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_EMPTY_PATH | AT_RECURSIVE);
  if (tree < 0) return false;
  mount_attr attributes{};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  mount_setattr(tree, "", AT_EMPTY_PATH | AT_RECURSIVE, &attributes, sizeof attributes);
  bool moved = move_mount(tree, "", AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH) == 0;
  int error = errno;
  close(tree);
  errno = error;
  return moved;
}

void CopyAttributes(int original, const char* upper) {
  struct stat status;
  if (fstat(original, &status) != 0) return;
  if (chown(upper, status.st_uid, status.st_gid) != 0) {
    // The user namespace lacks the ids. The directory stays owned by root, which the program runs as.
  }
  chmod(upper, status.st_mode & 07777);
  constexpr timespec kYear2000{946'684'800, 0};
  const timespec times[] = {kYear2000, kYear2000};
  utimensat(AT_FDCWD, upper, times, 0);
}

void MountHidden(const StubPlan& plan) {
  constexpr unsigned long kFlags = MS_NOSUID | MS_NODEV | MS_NOATIME;
  if (mount("gyre", kHiddenDirectory, "tmpfs", kFlags, plan.tmpfs_options.c_str()) != 0) {
    Refuse(SetupStep::kPrivateFiles);
  }
}

void ShiftInodes() {
  // Creating and removing directories uses up inode numbers.
  for (int i = 0; i < 7; ++i) {
    if (mkdir("/proc/shift", 0700) != 0 || rmdir("/proc/shift") != 0) Refuse(SetupStep::kPrivateFiles);
  }
}

void SendVolume(const char* path) {
  const int tree = open_tree(AT_FDCWD, path, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);
  if (tree < 0) return;
  iovec data{const_cast<char*>("v"), 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof tree)] = {};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  cmsghdr* header = CMSG_FIRSTHDR(&message);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof tree);
  std::memcpy(CMSG_DATA(header), &tree, sizeof tree);
  sendmsg(kGoRead, &message, MSG_NOSIGNAL);
  close(tree);
}

bool ShowFiles(const char* directory, const char* options, const std::vector<ProcessorFile>& files) {
  constexpr unsigned long kFlags = MS_NOSUID | MS_NODEV | MS_NOEXEC;
  if (mount("gyre", directory, "tmpfs", kFlags, options) != 0) return errno == ENOENT;  // there is no /sys here
  bool made = chdir(directory) == 0;
  for (const ProcessorFile& file : files) {
    const char* path = file.path.c_str();
    made = made && (file.is_directory ? mkdir(path, 0755) == 0 : WriteFile(path, file.content));
  }
  // Fix the times now, because they cannot be virtualized when the node reads them.
  const timespec times[2] = {};
  for (const ProcessorFile& file : files) utimensat(AT_FDCWD, file.path.c_str(), times, 0);
  utimensat(AT_FDCWD, directory, times, 0);
  mount_attr attributes{};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  return made && mount_setattr(AT_FDCWD, directory, 0, &attributes, sizeof attributes) == 0;
}

void ShowHardware(const StubPlan& plan) {
  if (!ShowFiles(kProcessorDirectory, "mode=755,size=1m", plan.processor_files)) Lose(SetupStep::kProcessors);
  if (!plan.network_namespace) return;
  if (!ShowFiles(kInterfaceDirectory, "mode=755,size=4m", plan.interface_files) ||
      (mount(kInterfaceDirectory, kVirtualInterfaceDirectory, nullptr, MS_BIND, nullptr) != 0 && errno != ENOENT)) {
    Lose(SetupStep::kInterfaces);
  }
}

void MountTerminals(const char* path) {
  mount("devpts", path, "devpts", MS_NOSUID | MS_NOEXEC, "newinstance,ptmxmode=0666,mode=0620");
}

void ProtectMachine() {
  for (const char* path : {"/proc/sys", "/proc/sysrq-trigger"}) {
    int original = open(path, O_PATH | O_CLOEXEC);
    if (original < 0) continue;
    BindReadOnly(original, path);
    close(original);
  }
}

}  // namespace gyre
