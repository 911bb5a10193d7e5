// What calls report of files: stat, file systems, links of /proc. The kernel answers; what is of its own
// choosing (private_files.h) is replaced in the answer. Paths below the system's directories lead to no private file
// and pass untouched. stat(2), statx(2), statfs(2), proc(5).
#include "sim/host/calls/stat.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "sim/base/project.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/cgroup_files.h"
#include "sim/host/files/file_status.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/name_files.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/project_files.h"
#include "sim/host/files/reserved_room.h"
#include "sim/host/files/shown_mounts.h"
#include "sim/host/files/steady_files.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/node_addresses.h"
#include "sim/host/tracee/processors.h"

namespace gyre {
namespace {

constexpr size_t kPathSize = 4096;
// What a file system that is not the node's own shows: as large as the memory, half full.
constexpr uint64_t kMachineBlocks = 1 << 20;
constexpr uint64_t kVolumeFiles = 1 << 18;
constexpr int kVolumeId = 0x67797265;

// Whether the path names a file that is the machine's in every run. The processors and network interfaces in /sys are
// the node's own.
bool IsMachines(const NodeState& node, const Process& process, const std::string& path) {
  const bool owns_any = node.spec->container.has_value() || node.spec->command.has_value() || node.owns_system_path;
  if (owns_any && !absl::StartsWith(path, "/proc/") && !absl::StartsWith(path, "/sys/")) {
    return false;  // An image's files are the node's own, wherever they are, and so is the directory of a command.
  }
  if (path.starts_with(kCgroupDirectory) && HasCgroup(node.spec->container)) return false;
  if (path.starts_with(kInterfaceDirectory) || path.starts_with(kVirtualInterfaceDirectory)) return false;
  return !process.changed_root && !absl::StartsWith(path, kProcessorDirectory) && IsInSystemDirectory(path) &&
         path.rfind('/') > 0;
}

// Whether a path below these directories leads to /proc: df looks at mtab.
bool LeadsToProc(const std::string& path) { return absl::StartsWith(path, "/proc/") || path == "/etc/mtab"; }

// "/proc/self/x" of a process as seen from outside, for those x that are links to files; "" for other paths.
std::string OwnLink(const Process& process, const std::string& path) {
  for (const std::string& prefix : {std::string("/proc/self/"), absl::StrCat("/proc/", process.ns_pid, "/")}) {
    if (!absl::StartsWith(path, prefix)) continue;
    const std::string rest = path.substr(prefix.size());
    const bool descriptor = absl::StartsWith(rest, "fd/") && rest.find('/', 3) == std::string::npos;
    if (rest == "cwd" || rest == "exe" || descriptor) return absl::StrCat("/proc/", process.pid, "/", rest);
  }
  return "";
}

// The name in /proc of what a path leads to that cannot be found from outside; "" if it does not lead there.
std::string ProcFileAt(Call& call, int dirfd, const std::string& path, bool follow) {
  const Process& process = *call.thread.process;
  const std::string own = OwnLink(process, path);
  if (!own.empty() && !follow) return NameInProc(call.node, call.thread, path, false);
  if (IsMachines(call.node, process, path) && !LeadsToProc(path)) return "";
  const std::string whole = AbsolutePath(call.node, process, dirfd, path);
  return NameInProc(call.node, call.thread, FollowPath(call.node, process, whole, follow).name, follow);
}

// The arguments of the stat family, in one form.
struct StatCall {
  int dirfd = AT_FDCWD;
  uint64_t path = 0;  // 0: the descriptor itself
  uint64_t flags = 0;
  uint64_t result = 0;
  size_t slot = 0;  // the argument that is the path
};

StatCall StatCallOf(const Call& call) {
  const int first = static_cast<int>(call.args[0]);
  switch (call.nr) {
    case SYS_fstat: return {first, 0, 0, call.args[1]};
    case SYS_lstat: return {AT_FDCWD, call.args[0], AT_SYMLINK_NOFOLLOW, call.args[1]};
    case SYS_newfstatat: return {first, call.args[1], call.args[3], call.args[2], 1};
    case SYS_statx: return {first, call.args[1], call.args[2], call.args[4], 1};
    default: return {AT_FDCWD, call.args[0], 0, call.args[1]};
  }
}

// STATX_MNT_ID, STATX_MNT_ID_UNIQUE. The mount of a file of the machine is numbered for the node all the same.
constexpr uint64_t kMountAsked = 0x1000 | 0x4000;
bool AsksForMount(const Call& call) { return call.nr == SYS_statx && (call.args[3] & kMountAsked) != 0; }

// Writes that to the address. False if it has written nothing.
bool SealStat(Call& call, const std::string& proc_name, const struct stat& status, uint64_t address) {
  NodeState& node = call.node;
  const std::optional<FileStatus> sealed = SealedStatus(node, *call.thread.process, proc_name, {status});
  if (!sealed.has_value()) return false;
  if (S_ISFIFO(status.st_mode) && status.st_ino == node.in.inode()) node.stdin_status = sealed->fields;
  return WriteValue(call.pid(), address, sealed->fields);
}

// An id of ours, as the node's user namespace shows it (stub.cc).
uint32_t IdInside(const NodeState& node, uint32_t id, uint32_t own, uint32_t shown) {
  constexpr uint32_t kUnmapped = 65534;
  if (!node.user_namespace) return id;
  if (id != own) return kUnmapped;
  return node.spec->command.has_value() ? shown : 0;
}

struct stat WithIdsInside(const NodeState& node, struct stat status) {
  static const uid_t user = geteuid();
  static const gid_t group = getegid();
  status.st_uid = IdInside(node, status.st_uid, user, node.config->relocation.user.value_or(user));
  status.st_gid = IdInside(node, status.st_gid, group, node.config->relocation.group.value_or(group));
  return status;
}

// Answers the fstat of a private file without a second stop: the loader makes one for each library. A descriptor needs
// no permission, so the kernel tells us what it would tell the node.
Outcome AnswerFstat(Call& call, int file, struct stat status, uint64_t address) {
  if (StampTimes(call.node, file, status)) fstat(file, &status);
  return Return(SealStat(call, "", WithIdsInside(call.node, status), address) ? 0 : -EFAULT);
}

timespec TimespecOf(const statx_timestamp& time) { return {time.tv_sec, time.tv_nsec}; }
statx_timestamp TimestampOf(const timespec& time) { return {time.tv_sec, static_cast<uint32_t>(time.tv_nsec), 0}; }

FileStatus FromStatx(const struct statx& status) {
  struct stat plain {};
  plain.st_dev = makedev(status.stx_dev_major, status.stx_dev_minor);
  plain.st_ino = status.stx_ino;
  plain.st_mode = status.stx_mode;
  plain.st_nlink = status.stx_nlink;
  plain.st_uid = status.stx_uid;
  plain.st_gid = status.stx_gid;
  plain.st_size = static_cast<off_t>(status.stx_size);
  plain.st_blksize = static_cast<blksize_t>(status.stx_blksize);
  plain.st_blocks = static_cast<blkcnt_t>(status.stx_blocks);
  plain.st_atim = TimespecOf(status.stx_atime);
  plain.st_mtim = TimespecOf(status.stx_mtime);
  plain.st_ctim = TimespecOf(status.stx_ctime);
  return {plain, TimespecOf(status.stx_btime)};
}

void ToStatx(const FileStatus& sealed, struct statx* status) {
  const struct stat& plain = sealed.fields;
  status->stx_dev_major = major(plain.st_dev);
  status->stx_dev_minor = minor(plain.st_dev);
  status->stx_ino = plain.st_ino;
  status->stx_nlink = static_cast<uint32_t>(plain.st_nlink);
  status->stx_uid = plain.st_uid;
  status->stx_gid = plain.st_gid;
  status->stx_size = static_cast<uint64_t>(plain.st_size);
  status->stx_blksize = static_cast<uint32_t>(plain.st_blksize);
  status->stx_blocks = static_cast<uint64_t>(plain.st_blocks);
  status->stx_atime = TimestampOf(plain.st_atim);
  status->stx_mtime = TimestampOf(plain.st_mtim);
  status->stx_ctime = TimestampOf(plain.st_ctim);
  if ((status->stx_mask & STATX_BTIME) != 0) status->stx_btime = TimestampOf(sealed.birth);
}

void SealStatx(Call& call, const std::string& proc_name, uint64_t address) {
  struct statx status;
  if (!ReadValue(call.pid(), address, &status)) return;
  const std::optional<FileStatus> sealed = SealedStatus(call.node, *call.thread.process, proc_name, FromStatx(status));
  if (!sealed.has_value() && !AsksForMount(call)) return;
  // struct statx has had its last fields added over time: the mount's id is where spare room was.
  constexpr size_t kMountId = 0x90;
  constexpr uint64_t kMachineMount = 20;  // as fdinfo reports
  const uint64_t mount = sealed.has_value() ? minor(sealed->fields.st_dev) : kMachineMount;
  std::memcpy(reinterpret_cast<char*>(&status) + kMountId, &mount, sizeof mount);
  if (sealed.has_value()) ToStatx(*sealed, &status);
  WriteValue(call.pid(), address, status);
}

// The kernel answers, and what is of its own choosing is replaced in the answer.
Outcome PassAndSeal(Call& call, std::string proc_name) {
  // The time of the last change stands in for other times, and Linux 6.13 and later report it only if asked.
  if (call.nr == SYS_statx && (call.args[3] & STATX_MTIME) == 0) call.ReplaceArgument(3, call.args[3] | STATX_MTIME);
  return PassThen(call, [proc_name = std::move(proc_name)](Call& call) {
    if (call.result() != 0) return;
    const uint64_t address = StatCallOf(call).result;
    if (call.nr == SYS_statx) {
      SealStatx(call, proc_name, address);
    } else if (struct stat status; ReadValue(call.pid(), address, &status)) {
      SealStat(call, proc_name, status, address);
    }
  });
}

// Replaces the result of a call that the kernel has made.
void WriteStatus(Call& call, const FileStatus& status) {
  struct statx extended = {};
  extended.stx_mask = STATX_BASIC_STATS;
  extended.stx_mode = static_cast<uint16_t>(status.fields.st_mode);
  ToStatx(status, &extended);
  const uint64_t address = StatCallOf(call).result;
  call.nr == SYS_statx ? WriteValue(call.pid(), address, extended) : WriteValue(call.pid(), address, status.fields);
  call.SetResult(0);
}

// Returns nullopt unless the file was removed from the project while gyre ran.
std::optional<Outcome> StatRemoved(Call& call, int dirfd, const std::string& path) {
  const Process& process = *call.thread.process;
  if (IsMachines(call.node, process, path)) return std::nullopt;
  const auto status = StatusOfRemoved(call.node, process, AbsolutePath(call.node, process, dirfd, path));
  const auto sealed = status ? SealedStatus(call.node, process, "", {WithIdsInside(call.node, *status)}) : std::nullopt;
  if (!sealed.has_value()) return std::nullopt;
  return PassThen(call, [sealed](Call& made) { WriteStatus(made, *sealed); });
}

// Go and c-ares keep /etc/hosts in memory until its modification time changes. c-ares compares that time with the time
// of its last read, so the file must look newer than now.
Outcome StatChangedHosts(Call& call) {
  return PassThen(call, [](Call& call) {
    if (call.result() != 0) return;
    FileStatus status = {};
    status.fields.st_mode = S_IFREG | 0644;
    status.fields.st_nlink = 1;
    status.fields.st_mtim = ToTimespec(call.node.clock.Value(CLOCK_REALTIME) + kSecond);
    WriteStatus(call, status);
  });
}

Outcome OnStat(Call& call) {
  if (!call.node.private_files) return Pass();
  const StatCall wanted = StatCallOf(call);
  std::string path;
  if (wanted.path != 0 && !ReadString(call.pid(), wanted.path, kPathSize, &path)) return Pass();
  if (path == "/etc/hosts" && HaveNamesChanged(call.node.spec->container.has_value())) return StatChangedHosts(call);
  const bool is_plain = call.nr != SYS_statx && wanted.flags == 0 && !call.thread.process->changed_root;
  if (std::optional<struct stat> status = is_plain ? StatusOfResolverFile(call.node, path) : std::nullopt) {
    const bool is_in_dev = call.node.stand_in.starts_with("/dev/");
    status->st_dev = DeviceOf(call.node, is_in_dev ? DeviceAt(call.node, "/dev") : call.node.volume_device);
    return Return(WriteValue(call.pid(), wanted.result, *status) ? 0 : -EFAULT);
  }
  // Some runtimes ask for stdin's kind before each read. Nothing of its pipe changes that a node may see.
  const bool is_fstat =
      call.nr == SYS_fstat || (call.nr == SYS_newfstatat && path.empty() && wanted.flags == AT_EMPTY_PATH);
  const bool is_stdin = wanted.dirfd == 0 && !call.thread.process->descriptors->stdin_moved;
  if (is_fstat && is_stdin && call.node.stdin_status.has_value()) {
    return Return(WriteValue(call.pid(), wanted.result, *call.node.stdin_status) ? 0 : -EFAULT);
  }
  if (is_fstat && !call.node.nests_users) {
    const SeenFile file(*call.thread.process, wanted.dirfd);
    struct stat status;
    if (fstat(file.get(), &status) == 0 && status.st_dev != call.node.proc_device) {
      return IsPrivate(call.node, status) ? AnswerFstat(call, file.get(), status, wanted.result) : Pass();
    }
  }
  const bool has_copies = call.node.has_index_copies && !call.thread.process->changed_root;
  const std::string copy = has_copies ? CopyOfIndex(path) : "";
  if (!copy.empty() && LendPath(call, wanted.slot, path, copy)) return PassAndSeal(call, "");
  const bool follow = (wanted.flags & AT_SYMLINK_NOFOLLOW) == 0;
  const ScopedFd file = path.empty() ? SeeDescriptor(*call.thread.process, wanted.dirfd)
                                     : FileAt(call, wanted.dirfd, path, follow);
  struct stat status {};
  const bool known = file.valid() && fstat(file.get(), &status) == 0;
  if (known && IsPrivate(call.node, status)) {
    StampTimes(call.node, file.get(), status);
    return PassAndSeal(call, "");
  }
  std::string proc_name;
  if (!known) {
    if (const std::optional<Outcome> removed = StatRemoved(call, wanted.dirfd, path)) return *removed;
    proc_name = ProcFileAt(call, wanted.dirfd, path, follow);
  } else if (status.st_dev == call.node.proc_device) {
    proc_name = NameInProc(call.node, call.thread, PathOfDescriptor(file.get()), false);
  }
  return proc_name.empty() && !AsksForMount(call) ? Pass() : PassAndSeal(call, std::move(proc_name));
}

void SealStatfs(Call& call, bool is_disk) {
  struct statfs status;
  if (call.result() != 0 || !ReadValue(call.pid(), call.args[1], &status)) return;
  const bool volume = status.f_type == TMPFS_MAGIC || status.f_type == OVERLAYFS_SUPER_MAGIC;
  if (status.f_type == TMPFS_MAGIC && status.f_files == kCgroupInodes) {
    status.f_type = CGROUP2_SUPER_MAGIC;
    status.f_blocks = status.f_bfree = status.f_bavail = status.f_files = status.f_ffree = 0;
  } else if (volume && (status.f_blocks == call.node.volume_blocks || status.f_files == kVolumeInodes)) {
    const uint64_t used = status.f_files - status.f_ffree;
    status.f_files = kVolumeFiles;
    status.f_ffree = kVolumeFiles - std::min(used, kVolumeFiles);
  } else if (status.f_blocks != 0) {
    status.f_blocks = status.f_files = kMachineBlocks;
    status.f_bfree = status.f_bavail = status.f_ffree = kMachineBlocks / 2;
  }
  if (is_disk) status.f_type = EXT4_SUPER_MAGIC;
  status.f_fsid.__val[0] = kVolumeId;
  status.f_fsid.__val[1] = static_cast<int>(status.f_type);
  WriteValue(call.pid(), call.args[1], status);
}

Outcome OnStatfs(Call& call) {
  AllocateReserved(call.node);
  if (!call.node.private_files) return Pass();
  std::string path;
  if (call.nr == SYS_statfs && !ReadString(call.pid(), call.args[0], kPathSize, &path)) return Pass();
  const ScopedFd file = call.nr == SYS_statfs ? FileAt(call, AT_FDCWD, path, true)
                                              : SeeDescriptor(*call.thread.process, static_cast<int>(call.args[0]));
  return PassThen(call, [is_disk = LooksLikeDisk(call.node, file.get())](Call& made) { SealStatfs(made, is_disk); });
}

// Where the links /proc/self and /proc/thread-self lead, without a namespace of its own.
Outcome AnswerSelf(Call& call, bool thread) {
  const size_t buffer = call.nr == SYS_readlinkat ? 2 : 1;
  std::string target = absl::StrCat(call.thread.process->ns_pid);
  if (thread) absl::StrAppend(&target, "/task/", call.thread.ns_tid);
  const size_t size = std::min<uint64_t>(target.size(), call.args[buffer + 1]);
  return Return(WriteMemory(call.pid(), call.args[buffer], target.data(), size) ? static_cast<int64_t>(size) : -EFAULT);
}

// "pipe:[123]", "socket:[123]" and namespaces like "pid:[123]" with the node's own numbers.
void SealLink(Call& call) {
  const size_t buffer = call.nr == SYS_readlinkat ? 2 : 1;
  const int64_t length = call.result();
  if (length <= 0 || length > 64) return;
  std::string target(static_cast<size_t>(length), '\0');
  if (!ReadMemory(call.pid(), call.args[buffer], target.data(), target.size())) return;
  const size_t colon = target.find(":[");
  uint64_t inode;
  if (colon == std::string::npos || target.back() != ']') return;
  if (!absl::SimpleAtoi(target.substr(colon + 2, target.size() - colon - 3), &inode)) return;
  const std::string kind = target.substr(0, colon);
  struct stat named {};
  named.st_dev = kind == "pipe" || kind == "socket" ? 0 : call.node.namespace_device;
  named.st_ino = inode;
  std::string sealed = absl::StrCat(kind, ":[", FileOf(call.node, named).number, "]");
  const size_t shown = std::min<size_t>(sealed.size(), call.args[buffer + 1]);
  // What is left of a longer number is cleared: callers that zeroed their buffer expect a string.
  sealed.resize(std::max<size_t>(shown, target.size()));
  if (!WriteMemory(call.pid(), call.args[buffer], sealed.data(), sealed.size())) return;
  call.SetResult(static_cast<int64_t>(shown));
}

Outcome OnReadlink(Call& call) {
  std::string path;
  const bool at = call.nr == SYS_readlinkat;
  if (!ReadString(call.pid(), at ? call.args[1] : call.args[0], kPathSize, &path)) return Pass();
  if (!call.node.pid_namespace && (path == "/proc/self" || path == "/proc/thread-self")) {
    return AnswerSelf(call, path == "/proc/thread-self");
  }
  if (!call.node.private_files) return Pass();
  const int directory = at ? static_cast<int>(call.args[0]) : AT_FDCWD;
  const ScopedFd file = path.empty() ? SeeDescriptor(*call.thread.process, directory) : ScopedFd();
  const bool in_proc = file.valid() ? absl::StartsWith(PathOfDescriptor(file.get()), "/proc/")
                                 : !ProcFileAt(call, directory, path, false).empty();
  return in_proc ? PassThen(call, SealLink) : Pass();
}

constexpr char kTells[] = "reports numbers and times of files: the node's own";

}  // namespace

ScopedFd FileAt(Call& call, int dirfd, const std::string& path, bool follow) {
  const std::string own = OwnLink(*call.thread.process, path);
  if (!own.empty()) return ScopedFd(follow ? open(own.c_str(), O_PATH | O_CLOEXEC) : -1);
  const Process& process = *call.thread.process;
  return IsMachines(call.node, process, path) ? ScopedFd() : ResolvePath(call.node, process, dirfd, path, follow);
}

OpenedFile::Fstat ForeseeFstat(NodeState& node, const Process& process, const struct stat& status,
                               struct stat* answer) {
  using Way = OpenedFile::Fstat;
  if (!node.private_files) return Way::kPass;
  if (node.nests_users || status.st_dev == node.proc_device) return Way::kStop;
  if (!IsPrivate(node, status)) return Way::kPass;
  // The first look at a file gives it a number, and the first one after a change gives it times.
  const auto known = node.files.find({status.st_dev, status.st_ino});
  if (known == node.files.end() || !node.devices.contains(status.st_dev)) return Way::kStop;
  const bool lacks_role = known->second.role == FileRole::kUnknown && HasRoles(node, status.st_dev);
  if (lacks_role || TimesOfFile(node, status).written != kNever) return Way::kStop;
  for (const timespec& time : {status.st_atim, status.st_mtim, status.st_ctim}) {
    if (FromTimespec(time) >= node.file_clock->real_start) return Way::kStop;
  }
  *answer = SealedStatus(node, process, "", {WithIdsInside(node, status)})->fields;
  return Way::kAnswer;
}

bool HasMachinesUsr(const NodeState& node, const Process& process) { return IsMachines(node, process, "/usr/"); }

absl::Span<const CallRow> StatCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(fstat, OnStat, kTells),
      TRAP(fstatfs, OnStatfs, kTells),
      TRAP(lstat, OnStat, kTells),
      TRAP(newfstatat, OnStat, kTells),
      TRAP(readlink, OnReadlink, kTells),
      TRAP(readlinkat, OnReadlink, kTells),
      TRAP(stat, OnStat, kTells),
      TRAP(statfs, OnStatfs, kTells),
      TRAP(statx, OnStat, kTells),
  };
  return kRows;
}

}  // namespace gyre
