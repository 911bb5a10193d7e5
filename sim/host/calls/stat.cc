// What calls report of files: stat, directories, file systems, links of /proc. The kernel answers; what is of its own
// choosing (private_files.h) is replaced in the answer. Paths below the system's directories lead to no private file
// and pass untouched. stat(2), statx(2), getdents(2), statfs(2), utimensat(2), proc(5).
#include "sim/host/calls/stat.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <sys/vfs.h>
#include <unistd.h>
#include <utime.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/reserved_room.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/processors.h"
#include "sim/host/tracee/virtual_pids.h"

namespace gyre {
namespace {

constexpr size_t kPathSize = 4096;
// What a file system that is not the node's own shows: as large as the memory, half full.
constexpr uint64_t kMachineBlocks = 1 << 20;
constexpr uint64_t kVolumeFiles = 1 << 18;
constexpr int kVolumeId = 0x67797265;

// Directories whose files are the machine's in every run.
constexpr const char* kSystemPrefixes[] = {"/bin/", "/boot/", "/etc/",  "/lib/", "/lib32/", "/lib64/",
                                           "/opt/", "/proc/", "/sbin/", "/sys/", "/usr/"};

// Whether the path names such a file. The processors in /sys are the node's own.
bool IsMachines(const NodeState& node, const Process& process, const std::string& path) {
  const bool owns_any = node.spec->container.has_value() || node.spec->command.has_value();
  if (owns_any && !absl::StartsWith(path, "/proc/") && !absl::StartsWith(path, "/sys/")) {
    return false;  // An image's files are the node's own, wherever they are, and so is the directory of a command.
  }
  return !process.changed_root && !absl::StartsWith(path, kProcessorDirectory) &&
         std::any_of(std::begin(kSystemPrefixes), std::end(kSystemPrefixes),
                     [&](const char* prefix) { return absl::StartsWith(path, prefix); });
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

// The file that a path of the node leads to, invalid if it is none of its private ones.
ScopedFd FileAt(Call& call, int dirfd, const std::string& path, bool follow) {
  const std::string own = OwnLink(*call.thread.process, path);
  if (!own.empty()) return ScopedFd(follow ? open(own.c_str(), O_PATH | O_CLOEXEC) : -1);
  const Process& process = *call.thread.process;
  return IsMachines(call.node, process, path) ? ScopedFd() : ResolvePath(call.node, process, dirfd, path, follow);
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

// What is reported of a file instead of what the kernel chose, as far as it is replaced.
struct Reported {
  uint64_t number = 0;
  int64_t born = 0;
  int64_t changed = 0;
  bool links = true;  // their count as the kernel has it
};

// Of a file of /proc, which is as old as the node; the root's links count the machine's processes.
Reported ReportedOfProc(const std::string& name) {
  return {NumberInProc(name), kRealtimeStart, kRealtimeStart, name != "/proc"};
}

// Nothing for the machine's files. `proc_name` is the file's name in /proc, if it has one and that is known.
std::optional<Reported> WhatToReport(NodeState& node, const std::string& proc_name, const struct stat& status) {
  if (status.st_dev == node.proc_device && !proc_name.empty()) return ReportedOfProc(proc_name);
  if (!IsPrivate(node, status)) return std::nullopt;
  const PrivateFile& file = FileOf(node, status);
  return Reported{file.number, file.born, file.changed};
}

// As VirtualTime, of /proc too.
int64_t ReportedTime(const NodeState& node, uint64_t device, int64_t time, int64_t instead) {
  return device == node.proc_device ? instead : VirtualTime(node, device, time, instead);
}

// In units of 512 bytes, of a file without holes. How many it really takes, the file system decides when it writes the
// file back.
template <typename Integer>
Integer BlocksOf(Integer size) {
  return (size + 4095) / 4096 * 8;
}

// Whether a file's number of links, its size and all its times but the last change of its content tell how and when an
// image was unpacked, and not what is in it.
bool IsOfImage(const NodeState& node, uint64_t device) {
  return node.spec->container.has_value() && node.private_devices.count(device) != 0;
}
constexpr int64_t kDirectorySize = 4096;

// The kernel's `status` as the node is to see it; nothing if it is a file of the machine.
std::optional<struct stat> SealedStatus(NodeState& node, const std::string& proc_name, struct stat status) {
  const std::optional<Reported> reported = WhatToReport(node, proc_name, status);
  if (!reported.has_value()) return std::nullopt;
  // A C library then writes each line at once, and none is lost when the program is killed.
  if (node.assertions.Is(status)) status.st_blksize = 1;
  const bool is_stdin = S_ISFIFO(status.st_mode) && status.st_ino == node.in.inode();
  if (IsForeignAccess(node, status.st_dev, FromTimespec(status.st_atim))) status.st_atim = status.st_mtim;
  for (timespec* time : {&status.st_atim, &status.st_mtim, &status.st_ctim}) {
    *time = ToTimespec(ReportedTime(node, status.st_dev, FromTimespec(*time), reported->changed));
  }
  if (IsOfImage(node, status.st_dev)) {
    if (FromTimespec(status.st_ctim) < node.real_start) status.st_ctim = status.st_mtim;
    if (S_ISDIR(status.st_mode)) {
      status.st_nlink = 1;
      status.st_size = kDirectorySize;
      status.st_blocks = BlocksOf(kDirectorySize);
    }
  }
  if (S_ISREG(status.st_mode)) status.st_blocks = BlocksOf(status.st_size);
  status.st_ino = reported->number;
  status.st_dev = DeviceOf(node, status.st_dev);
  if (!reported->links) status.st_nlink = 1;
  if (is_stdin) node.stdin_status = status;
  return status;
}

// Writes that to the address. False if it has written nothing.
bool SealStat(Call& call, const std::string& proc_name, const struct stat& status, uint64_t address) {
  const std::optional<struct stat> sealed = SealedStatus(call.node, proc_name, status);
  return sealed.has_value() && WriteValue(call.pid(), address, *sealed);
}

// An id of ours, as the node's user namespace shows it (stub.cc).
uint32_t IdInside(const NodeState& node, uint32_t id, uint32_t own) {
  constexpr uint32_t kUnmapped = 65534;
  if (!node.user_namespace) return id;
  if (id != own) return kUnmapped;
  return node.spec->command.has_value() ? own : 0;
}

struct stat WithIdsInside(const NodeState& node, struct stat status) {
  static const uid_t user = geteuid();
  static const gid_t group = getegid();
  status.st_uid = IdInside(node, status.st_uid, user);
  status.st_gid = IdInside(node, status.st_gid, group);
  return status;
}

// Answers the fstat of a private file without a second stop: the loader makes one for each library. A descriptor needs
// no permission, so the kernel tells us what it would tell the node.
Outcome AnswerFstat(Call& call, int file, struct stat status, uint64_t address) {
  if (StampTimes(call.node, file, status)) fstat(file, &status);
  return Return(SealStat(call, "", WithIdsInside(call.node, status), address) ? 0 : -EFAULT);
}

void SealStatx(Call& call, const std::string& proc_name, uint64_t address) {
  NodeState& node = call.node;
  struct statx status;
  if (!ReadValue(call.pid(), address, &status)) return;
  struct stat plain {};
  plain.st_dev = makedev(status.stx_dev_major, status.stx_dev_minor);
  plain.st_ino = status.stx_ino;
  plain.st_mode = status.stx_mode;
  const std::optional<Reported> reported = WhatToReport(node, proc_name, plain);
  const uint64_t device = reported.has_value() ? DeviceOf(node, plain.st_dev) : plain.st_dev;
  // struct statx has had its last fields added over time: the mount's id is where spare room was.
  constexpr size_t kMountId = 0x90;
  constexpr uint64_t kMachineMount = 20;  // as fdinfo reports
  const uint64_t mount = reported.has_value() ? minor(device) : kMachineMount;
  std::memcpy(reinterpret_cast<char*>(&status) + kMountId, &mount, sizeof mount);
  if (!reported.has_value()) {
    if (AsksForMount(call)) WriteValue(call.pid(), address, status);
    return;
  }
  if (S_ISREG(status.stx_mode)) status.stx_blocks = BlocksOf(uint64_t{status.stx_size});
  status.stx_ino = reported->number;
  if (!reported->links) status.stx_nlink = 1;
  status.stx_dev_major = major(device);
  status.stx_dev_minor = minor(device);
  const auto seal = [&](statx_timestamp* time, int64_t instead) {
    const int64_t real = time->tv_sec * kSecond + time->tv_nsec;
    const timespec shown = ToTimespec(ReportedTime(node, plain.st_dev, real, instead));
    time->tv_sec = shown.tv_sec;
    time->tv_nsec = static_cast<uint32_t>(shown.tv_nsec);
  };
  if (IsForeignAccess(node, plain.st_dev, status.stx_atime.tv_sec * kSecond + status.stx_atime.tv_nsec)) {
    status.stx_atime = status.stx_mtime;
  }
  for (statx_timestamp* time : {&status.stx_atime, &status.stx_mtime, &status.stx_ctime}) seal(time, reported->changed);
  if ((status.stx_mask & STATX_BTIME) != 0) seal(&status.stx_btime, reported->born);
  if (IsOfImage(node, plain.st_dev)) {
    for (statx_timestamp* time : {&status.stx_ctime, &status.stx_btime}) {
      if (time->tv_sec * kSecond + time->tv_nsec < node.real_start) *time = status.stx_mtime;
    }
    if (S_ISDIR(status.stx_mode)) {
      status.stx_nlink = 1;
      status.stx_size = kDirectorySize;
      status.stx_blocks = BlocksOf(kDirectorySize);
    }
  }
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

Outcome OnStat(Call& call) {
  if (!call.node.private_files) return Pass();
  const StatCall wanted = StatCallOf(call);
  std::string path;
  if (wanted.path != 0 && !ReadString(call.pid(), wanted.path, kPathSize, &path)) return Pass();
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
    proc_name = ProcFileAt(call, wanted.dirfd, path, follow);
  } else if (status.st_dev == call.node.proc_device) {
    proc_name = NameInProc(call.node, call.thread, PathOfDescriptor(file.get()), false);
  }
  return proc_name.empty() && !AsksForMount(call) ? Pass() : PassAndSeal(call, std::move(proc_name));
}

void SealStatfs(Call& call) {
  struct statfs status;
  if (call.result() != 0 || !ReadValue(call.pid(), call.args[1], &status)) return;
  const bool volume = status.f_type == TMPFS_MAGIC || status.f_type == OVERLAYFS_SUPER_MAGIC;
  if (volume && status.f_blocks == call.node.volume_blocks) {
    const uint64_t used = status.f_files - status.f_ffree;
    status.f_files = kVolumeFiles;
    status.f_ffree = kVolumeFiles - std::min(used, kVolumeFiles);
  } else if (status.f_blocks != 0) {
    status.f_blocks = status.f_files = kMachineBlocks;
    status.f_bfree = status.f_bavail = status.f_ffree = kMachineBlocks / 2;
  }
  status.f_fsid.__val[0] = kVolumeId;
  status.f_fsid.__val[1] = static_cast<int>(status.f_type);
  WriteValue(call.pid(), call.args[1], status);
}

Outcome OnStatfs(Call& call) {
  AllocateReserved(call.node);
  return call.node.private_files ? PassThen(call, SealStatfs) : Pass();
}

// One struct linux_dirent64 of a listing: its fixed part is inode, offset, length and type.
struct Entry {
  uint64_t inode;
  int64_t offset;
  std::string rest;  // from the length on
  absl::string_view name() const { return absl::string_view(rest.data() + 3); }
};

std::vector<Entry> EntriesOf(const std::string& bytes) {
  constexpr size_t kFixed = offsetof(dirent64, d_reclen);
  std::vector<Entry> entries;
  for (size_t at = 0; at + kFixed + 3 <= bytes.size();) {
    Entry entry;
    uint16_t length;
    std::memcpy(&entry.inode, bytes.data() + at, 8);
    std::memcpy(&entry.offset, bytes.data() + at + 8, 8);
    std::memcpy(&length, bytes.data() + at + kFixed, 2);
    if (length <= kFixed + 3 || at + length > bytes.size()) break;
    entry.rest = bytes.substr(at + kFixed, length - kFixed);
    entries.push_back(std::move(entry));
    at += length;
  }
  return entries;
}

void AppendEntry(const Entry& entry, int64_t offset, std::string* bytes) {
  bytes->append(reinterpret_cast<const char*>(&entry.inode), 8);
  bytes->append(reinterpret_cast<const char*>(&offset), 8);
  *bytes += entry.rest;
}

// False if there is no room for the name.
bool Rename(Entry* entry, const std::string& name) {
  const size_t room = entry->rest.size() - 3;
  if (name.size() >= room) return false;
  std::memset(entry->rest.data() + 3, 0, room);
  std::memcpy(entry->rest.data() + 3, name.data(), name.size());
  return true;
}

// A piece of a listing of /proc, or of the threads of a process, where no namespace hides the machine's: the node's own
// by their made ids, in the order of these, and no others.
std::string OwnIdsOnly(const NodeState& node, const std::vector<Entry>& entries) {
  std::vector<Entry> others;
  std::map<int, Entry> own;
  for (Entry entry : entries) {
    int real = 0;
    if (!absl::SimpleAtoi(entry.name(), &real)) {
      others.push_back(std::move(entry));
    } else if (const int made = VirtualPid(node, real); made != 0 && Rename(&entry, absl::StrCat(made))) {
      own.emplace(made, std::move(entry));
    }
  }
  for (auto& [made, entry] : own) others.push_back(std::move(entry));
  // Nothing at all would be the end of the listing.
  if (others.empty() && Rename(&others.emplace_back(entries.front()), ".")) others.back().inode = 1;
  std::string sealed;
  for (const Entry& entry : others) AppendEntry(entry, entry.offset, &sealed);
  return sealed;
}

// Whether the directory's names are ids of processes or threads.
bool ListsIds(const Process& process, int fd) {
  char target[64] = {};
  const std::string link = absl::StrCat("/proc/", process.pid, "/fd/", fd);
  if (readlink(link.c_str(), target, sizeof target - 1) <= 0) return false;
  return absl::string_view(target) == "/proc" || absl::EndsWith(target, "/task");
}

// The name of an entry of a directory that is somewhere in /proc.
std::string NameOfEntry(const std::string& directory, const std::string& entry) {
  if (entry == "." || (entry == ".." && directory == "/proc")) return directory;
  return entry == ".." ? directory.substr(0, directory.rfind('/')) : absl::StrCat(directory, "/", entry);
}

// A directory of the node's volume lists its files in an order that follows from what was done to it; others, in one
// of the machine's file system, so what one call returns is sorted by name there. Offsets keep their places.
void SealListing(Call& call) {
  NodeState& node = call.node;
  const int fd = static_cast<int>(call.args[0]);
  const ScopedFd directory = SeeDescriptor(*call.thread.process, fd);
  struct stat status;
  struct statfs system;
  if (call.result() <= 0 || fstat(directory.get(), &status) != 0 || fstatfs(directory.get(), &system) != 0) return;
  const bool ids = system.f_type == PROC_SUPER_MAGIC && !node.pid_namespace && ListsIds(*call.thread.process, fd);
  if (!ids && !node.private_files) return;
  std::string bytes(static_cast<size_t>(call.result()), '\0');
  if (!ReadMemory(call.pid(), call.args[1], bytes.data(), bytes.size())) return;
  std::vector<Entry> entries = EntriesOf(bytes);
  if (ids && !entries.empty()) {
    const std::string own = OwnIdsOnly(node, entries);
    if (WriteMemory(call.pid(), call.args[1], own.data(), own.size())) call.SetResult(static_cast<int64_t>(own.size()));
    return;
  }
  const std::string in_proc = system.f_type == PROC_SUPER_MAGIC ? PathOfDescriptor(directory.get()) : "";
  std::vector<int64_t> offsets;
  for (const Entry& entry : entries) offsets.push_back(entry.offset);
  if (status.st_dev != node.volume_device && in_proc.empty()) {
    std::sort(entries.begin(), entries.end(), [](const Entry& a, const Entry& b) { return a.name() < b.name(); });
  }
  std::string sealed;
  for (size_t i = 0; i < entries.size(); ++i) {
    Entry& entry = entries[i];
    if (IsPrivate(node, status)) entry.inode = FileOf(node, status.st_dev, entry.inode).number;
    if (!in_proc.empty()) entry.inode = NumberInProc(NameOfEntry(in_proc, std::string(entry.name())));
    AppendEntry(entry, offsets[i], &sealed);
  }
  if (sealed.size() == bytes.size()) WriteMemory(call.pid(), call.args[1], sealed.data(), sealed.size());
}

Outcome OnGetdents(Call& call) {
  return call.node.private_files || !call.node.pid_namespace ? PassThen(call, SealListing) : Pass();
}

// The argument that holds the times, and whether they are seconds, microseconds or nanoseconds.
enum class TimeForm : uint8_t { kSeconds, kMicroseconds, kNanoseconds };
struct TimesArgument {
  size_t slot;
  TimeForm form;
};

TimesArgument TimesOf(uint64_t nr) {
  if (nr == SYS_utime) return {1, TimeForm::kSeconds};
  if (nr == SYS_utimes) return {1, TimeForm::kMicroseconds};
  if (nr == SYS_futimesat) return {2, TimeForm::kMicroseconds};
  return {2, TimeForm::kNanoseconds};
}

// The program names times of its own clock.
void NoteGivenTimes(Call& call, TimeForm form, uint64_t address) {
  int64_t words[4] = {};
  const bool is_short = form == TimeForm::kSeconds;
  if (address == 0 || !ReadMemory(call.pid(), address, words, is_short ? sizeof words / 2 : sizeof words)) return;
  for (size_t i = 0; i < 2; ++i) {
    const int64_t fraction = is_short ? 0 : words[2 * i + 1] % kSecond * (form == TimeForm::kMicroseconds ? 1000 : 1);
    const int64_t seconds = words[is_short ? i : 2 * i];
    constexpr int64_t kMostSeconds = kNever / kSecond - 1000;
    if (seconds > -kMostSeconds && seconds < kMostSeconds) NoteVirtualTime(call.node, seconds * kSecond + fraction);
  }
}

// "Now" is spelled out as the virtual now, below the stack's red zone, for the duration of the call.
Outcome OnUtime(Call& call) {
  const TimesArgument argument = TimesOf(call.nr);
  const uint64_t given = call.args[argument.slot];
  NoteGivenTimes(call, argument.form, given);
  timespec times[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
  if (given != 0 && (argument.form != TimeForm::kNanoseconds || !ReadValue(call.pid(), given, &times))) return Pass();
  if (times[0].tv_nsec != UTIME_NOW && times[1].tv_nsec != UTIME_NOW) return Pass();
  const timespec now = ToTimespec(call.node.clock.Value(CLOCK_REALTIME));
  for (timespec& time : times) {
    if (time.tv_nsec == UTIME_NOW) time = now;
  }
  const timeval micros{now.tv_sec, now.tv_nsec / 1000};
  const timeval pair[2] = {micros, micros};
  const utimbuf seconds{now.tv_sec, now.tv_sec};
  const auto lend = [&](const void* bytes, size_t size) { return LendBytes(call, argument.slot, bytes, size); };
  const bool lent = argument.form == TimeForm::kSeconds        ? lend(&seconds, sizeof seconds)
                    : argument.form == TimeForm::kMicroseconds ? lend(pair, sizeof pair)
                                                               : lend(times, sizeof times);
  for (const int64_t unit : {int64_t{1}, int64_t{1000}, kSecond}) {
    NoteVirtualTime(call.node, FromTimespec(now) / unit * unit);
  }
  return lent ? PassToExit() : Pass();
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

OpenedFile::Fstat ForeseeFstat(NodeState& node, const struct stat& status, struct stat* answer) {
  using Way = OpenedFile::Fstat;
  if (!node.private_files) return Way::kPass;
  if (node.nests_users || status.st_dev == node.proc_device) return Way::kStop;
  if (!IsPrivate(node, status)) return Way::kPass;
  // The first look at a file gives it a number, and the first one after a change gives it times.
  const auto known = node.files.find({status.st_dev, status.st_ino});
  if (known == node.files.end() || known->second.written != kNever || !node.devices.contains(status.st_dev)) {
    return Way::kStop;
  }
  for (const timespec& time : {status.st_atim, status.st_mtim, status.st_ctim}) {
    if (FromTimespec(time) >= node.real_start) return Way::kStop;
  }
  *answer = *SealedStatus(node, "", WithIdsInside(node, status));
  return Way::kAnswer;
}

bool HasMachinesUsr(const NodeState& node, const Process& process) { return IsMachines(node, process, "/usr/"); }

absl::Span<const CallRow> StatCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(fstat, OnStat, kTells),
      TRAP(fstatfs, OnStatfs, kTells),
      TRAP(futimesat, OnUtime, kTells),
      TRAP(getdents64, OnGetdents, kTells),
      TRAP(lstat, OnStat, kTells),
      TRAP(newfstatat, OnStat, kTells),
      TRAP(readlink, OnReadlink, kTells),
      TRAP(readlinkat, OnReadlink, kTells),
      TRAP(stat, OnStat, kTells),
      TRAP(statfs, OnStatfs, kTells),
      TRAP(statx, OnStat, kTells),
      TRAP(utime, OnUtime, kTells),
      TRAP(utimensat, OnUtime, kTells),
      TRAP(utimes, OnUtime, kTells),
  };
  return kRows;
}

}  // namespace gyre
