#include "sim/host/calls/renames.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/copy_file.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/base/project.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/disk/disk.h"
#include "sim/host/files/file_status.h"
#include "sim/host/files/files_in_use.h"
#include "sim/host/files/given_files.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/steady_files.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

constexpr char kSpareName[] = ".gyre-rename";

// One of the two paths of a rename.
struct RenameOperand {
  ScopedFd parent;
  uint64_t device = 0;      // of the parent
  std::string own_path;     // by which gyre reaches the file
  std::string spare_path;   // the same for an unused name next to it
  std::string node_path;    // absolute
  struct stat status = {};  // all zero if there is no such file
};

std::optional<RenameOperand> ReadOperand(Call& call, int directory, uint64_t address) {
  std::string text;
  if (!ReadString(call.pid(), address, PATH_MAX, &text)) return std::nullopt;
  const bool needs_directory = text.ends_with('/');
  while (text.ends_with('/')) text.pop_back();
  const std::filesystem::path path = text;
  const std::string name = path.filename();
  if (name.empty() || name == "." || name == "..") return std::nullopt;
  RenameOperand operand;
  operand.parent =
      ResolvePath(call.node, *call.thread.process, directory, path.has_parent_path() ? path.parent_path() : ".", true);
  struct stat parent = {};
  if (fstat(operand.parent.get(), &parent) != 0 || !call.node.private_devices.contains(parent.st_dev))
    return std::nullopt;
  operand.device = parent.st_dev;
  operand.own_path = Concat("/proc/self/fd/", operand.parent.get(), "/", name);
  operand.spare_path = Concat("/proc/self/fd/", operand.parent.get(), "/", kSpareName);
  operand.node_path = Concat(PathOfDescriptor(operand.parent.get()), "/", name);
  const bool exists = lstat(operand.own_path.c_str(), &operand.status) == 0;
  if (exists && needs_directory && !S_ISDIR(operand.status.st_mode)) return std::nullopt;
  return operand;
}

std::vector<std::string> EntryNames(const std::string& directory) {
  return ListDirectory(directory).value_or(std::vector<std::string>());
}

// Whether a file at or below the path passes the test. The test also passes for a mount point.
bool HasFile(const std::string& path, uint64_t device, absl::FunctionRef<bool(const struct stat&)> test) {
  struct stat status = {};
  if (lstat(path.c_str(), &status) != 0) return false;
  if (status.st_dev != device || test(status)) return true;
  return S_ISDIR(status.st_mode) && std::ranges::any_of(EntryNames(path), [&](const std::string& name) {
           return HasFile(Concat(path, "/", name), device, test);
         });
}

// The new file gets the mode, the times and the virtual inode number of the old one.
void PassIdentity(NodeState& node, const struct stat& old, const std::string& path) {
  const std::array<timespec, 2> times = {old.st_atim, old.st_mtim};
  if (!S_ISLNK(old.st_mode)) chmod(path.c_str(), old.st_mode & ALLPERMS);
  (void)!lchown(path.c_str(), old.st_uid, old.st_gid);
  utimensat(AT_FDCWD, path.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  struct stat now = {};
  const auto known = node.files.find({old.st_dev, old.st_ino});
  if (known == node.files.end() || lstat(path.c_str(), &now) != 0) return;
  PrivateFile file = known->second;
  file.is_machines = false;
  file.first_size.reset();
  node.files[{now.st_dev, now.st_ino}] = file;
}

// Renames within one overlay. A directory is created anew, so that it exists only in the upper layer. Returns an errno,
// or 0. After an error, the files are at `from` again.
int MoveUp(NodeState& node, const std::string& from, const std::string& to) {
  struct stat status = {};
  if (lstat(from.c_str(), &status) != 0) return errno;
  if (!S_ISDIR(status.st_mode)) return rename(from.c_str(), to.c_str()) == 0 ? 0 : errno;
  if (mkdir(to.c_str(), S_IRWXU) != 0) return errno;
  chmod(from.c_str(), S_IRWXU);
  int error = 0;
  for (const std::string& name : EntryNames(from)) {
    if (error == 0) error = MoveUp(node, Concat(from, "/", name), Concat(to, "/", name));
  }
  if (error == 0 && rmdir(from.c_str()) != 0) error = errno;
  if (error != 0) {
    for (const std::string& name : EntryNames(to)) {
      (void)!rename(Concat(to, "/", name).c_str(), Concat(from, "/", name).c_str());
    }
    rmdir(to.c_str());
  }
  PassIdentity(node, status, error == 0 ? to : from);
  return error;
}

// Returns an errno, or 0.
int CopyFiles(NodeState& node, const std::string& from, const std::string& to) {
  struct stat status = {};
  const ScopedFd file(open(from.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (fstat(file.get(), &status) != 0) return errno;
  if (StampTimes(node, file.get(), status)) fstat(file.get(), &status);
  int error = 0;
  if (S_ISREG(status.st_mode)) {
    error = CopyContent(from, to, S_IRUSR | S_IWUSR);
  } else if (S_ISDIR(status.st_mode)) {
    error = mkdir(to.c_str(), S_IRWXU) == 0 ? 0 : errno;
    for (const std::string& name : EntryNames(from)) {
      if (error == 0) error = CopyFiles(node, Concat(from, "/", name), Concat(to, "/", name));
    }
  } else {
    std::error_code failure;
    std::filesystem::copy_symlink(from, to, failure);
    error = S_ISLNK(status.st_mode) ? failure.value() : EXDEV;
  }
  if (error == 0) PassIdentity(node, status, to);
  return error;
}

// The disk model refers to files by inode, and cannot undo a change of one that gyre replaces.
void SyncDisk(NodeState& node) {
  if (node.disk != nullptr) node.disk->log().SyncAll();
}

void ReportInUse(NodeState& node, const RenameOperand& operand) {
  node.Find("project-view", "rename-in-use", {{"path", operand.node_path}});
}

// Only the machine's directory decides, because a restored snapshot does not keep which directories are in the upper
// layer alone. Returns an errno, or 0.
int MakeRenamable(NodeState& node, const RenameOperand& operand) {
  if (!S_ISDIR(operand.status.st_mode) || !IsDirectory(node.MachinePathOf(operand.node_path))) return 0;
  const FileNumbers used = FilesOfProcesses(node);
  if (HasFile(operand.own_path, operand.device, [&](const struct stat& file) {
        return S_ISDIR(file.st_mode) && used.contains({file.st_dev, file.st_ino});
      })) {
    ReportInUse(node, operand);
    return 0;
  }
  SyncDisk(node);
  if (const int error = MoveUp(node, operand.own_path, operand.spare_path); error != 0) return error;
  return rename(operand.spare_path.c_str(), operand.own_path.c_str()) == 0 ? 0 : errno;
}

std::vector<int> DescriptorsOf(const Process& process, const struct stat& file) {
  std::vector<int> found = OpenDescriptors(process.pid);
  std::erase_if(found, [&](int fd) {
    struct stat status = {};
    return fstat(SeeDescriptor(process, fd).get(), &status) != 0 || status.st_dev != file.st_dev ||
           status.st_ino != file.st_ino;
  });
  return found;
}

// Whether a copy could not replace the file, because more refers to it than its name and one file descriptor of the
// caller.
bool IsUsedOtherwise(const Call& call, const RenameOperand& operand, const std::vector<int>& descriptors) {
  const struct stat& file = operand.status;
  const auto has_other_name = [](const struct stat& each) { return !S_ISDIR(each.st_mode) && each.st_nlink > 1; };
  if (!S_ISREG(file.st_mode)) {
    const FileNumbers used = FilesOfProcesses(call.node);
    return HasFile(operand.own_path, operand.device, [&](const struct stat& each) {
      return has_other_name(each) || used.contains({each.st_dev, each.st_ino});
    });
  }
  const auto holds_lock = [&](int fd) {
    return ReadFile(Concat("/proc/", call.pid(), "/fdinfo/", fd)).value_or("").contains("\nlock:");
  };
  if (has_other_name(file) || descriptors.size() > 1 || std::ranges::any_of(descriptors, holds_lock)) return true;
  const auto maps_it = [&](const Mapping& mapping) {
    return mapping.shared && mapping.device == file.st_dev && mapping.inode == file.st_ino;
  };
  return std::ranges::any_of(call.node.processes, [&](const auto& process) {
    if (!process->alive) return false;
    return std::ranges::any_of(ReadMappings(process->pid), maps_it) ||
           (process.get() != call.thread.process && !DescriptorsOf(*process, file).empty());
  });
}

// Points the caller's file descriptor to the file at `path`, with the same flags and position.
void Reopen(Thread& thread, int fd, const std::string& path) {
  const auto number = static_cast<uint64_t>(fd);
  const auto flags = static_cast<uint64_t>(FlagsOf(thread, fd));
  const auto position = static_cast<uint64_t>(InjectCall(thread, SYS_lseek, {number, 0, SEEK_CUR}));
  const bool closes_on_exec = InjectCall(thread, SYS_fcntl, {number, F_GETFD}) == FD_CLOEXEC;
  const BorrowedMemory memory(thread, path.size() + 1);
  WriteMemory(thread.process->pid, memory.address(), path.c_str(), path.size() + 1);
  const int64_t opened = InjectCall(thread, SYS_openat, {static_cast<uint64_t>(AT_FDCWD), memory.address(), flags});
  if (opened < 0) return;
  thread.process->descriptors->copies.Drop(fd);
  InjectCall(thread, SYS_lseek, {static_cast<uint64_t>(opened), position, SEEK_SET});
  InjectCall(thread, SYS_dup3, {static_cast<uint64_t>(opened), number, closes_on_exec ? uint64_t{O_CLOEXEC} : 0});
  InjectCall(thread, SYS_close, {static_cast<uint64_t>(opened)});
}

// Copies the file next to its target first, so that the target is replaced atomically. Returns an errno, or 0.
int MoveAcross(Call& call, const RenameOperand& from, const RenameOperand& to, unsigned flags) {
  NodeState& node = call.node;
  if (faccessat(from.parent.get(), ".", W_OK, AT_EACCESS) != 0) return errno;
  const std::vector<int> descriptors = DescriptorsOf(*call.thread.process, from.status);
  if (IsUsedOtherwise(call, from, descriptors)) {
    ReportInUse(node, from);
    return EXDEV;
  }
  int error = CopyFiles(node, from.own_path, to.spare_path);
  if (error == 0 && renameat2(AT_FDCWD, to.spare_path.c_str(), AT_FDCWD, to.own_path.c_str(), flags) != 0)
    error = errno;
  RemoveTree(error == 0 ? from.own_path : to.spare_path);
  if (error != 0) return error;
  if (!descriptors.empty()) {
    // A file that is open for writing may be read-only by now.
    chmod(to.own_path.c_str(), S_IRUSR | S_IWUSR);
    Reopen(call.thread, descriptors[0], to.node_path);
    chmod(to.own_path.c_str(), from.status.st_mode & ALLPERMS);
  }
  if (IsLayered(node, from.device)) NoteOpened(node, from.node_path);
  SyncDisk(node);
  return 0;
}

}  // namespace

std::optional<Outcome> PrepareRename(Call& call) {
  NodeState& node = call.node;
  const bool has_directories = call.nr == SYS_renameat || call.nr == SYS_renameat2 || call.nr == SYS_linkat;
  const bool is_link = call.nr == SYS_link || call.nr == SYS_linkat;
  if (!node.private_files || (call.nr != SYS_rename && call.nr != SYS_link && !has_directories)) return std::nullopt;
  const auto operand = [&](size_t i) {
    return has_directories ? ReadOperand(call, static_cast<int>(call.args[2 * i]), call.args[2 * i + 1])
                           : ReadOperand(call, AT_FDCWD, call.args[i]);
  };
  const std::optional<RenameOperand> from = operand(0);
  if (!from.has_value() || (from->device == node.volume_device && node.spec->container.has_value()))
    return std::nullopt;
  const std::optional<RenameOperand> to = operand(1);
  if (!to.has_value() || (!IsLayered(node, from->device) && !IsLayered(node, to->device))) return std::nullopt;
  const auto flags = call.nr == SYS_renameat2 ? static_cast<unsigned>(call.args[4]) : 0;
  if (from->device == to->device) {
    if (is_link) {
      const bool is_real = S_ISREG(from->status.st_mode) && IsFromBefore(node, from->status);
      if (is_real && !node.spec->container.has_value()) node.Find("project-view", "link-to-real-file");
      return std::nullopt;
    }
    int error = MakeRenamable(node, *from);
    if (error == 0 && (flags & RENAME_EXCHANGE) != 0) error = MakeRenamable(node, *to);
    return error == 0 ? std::nullopt : std::optional(Return(-error));
  }
  // A container's mounts and /dev/shm are separate file systems without gyre too.
  const bool is_separate = node.spec->container.has_value() || IsAtOrBelow(from->node_path, "/dev/shm") ||
                           IsAtOrBelow(to->node_path, "/dev/shm");
  if (is_separate) return std::nullopt;
  if (from->status.st_mode == 0) return Return(-ENOENT);
  if (!is_link && (flags & ~unsigned{RENAME_NOREPLACE}) == 0) return Return(-MoveAcross(call, *from, *to, flags));
  node.Find("project-view", "link-across-views", {{"path", from->node_path}, {"target", to->node_path}});
  return std::nullopt;
}

}  // namespace gyre
