// What a call does to files is recorded before it is made, when what it replaces is still there; changes of names once
// the kernel has made them.
#include "sim/host/calls/disk.h"

#include <fcntl.h>
#include <linux/kcmp.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/call_table.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/disk/disk.h"
#include "sim/host/disk/power_failure.h"
#include "sim/host/files/file_status.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/reserved_room.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

constexpr size_t kMostPathBytes = 4096;
constexpr uint64_t kToEnd = UINT64_MAX;

ChangeLog& LogOf(Call& call) { return call.node.disk->log(); }

// Whether a power failure reaches the file. One elsewhere that the node changes is reported: it loses nothing.
bool IsOnDisk(Call& call, int file, const struct stat& status) {
  NodeState& node = call.node;
  if (node.assertions.Is(status)) return false;
  if (node.disk->log().is_full()) {
    node.FindLeak("disk", "many-unsynced-files", {}, &call.thread);
  }
  // Python rebuilds the project's cache in each run, which a deployed server does not.
  if (status.st_dev == node.view_device && absl::StrContains(PathOfDescriptor(file), "/__pycache__")) return false;
  if (node.IsDisk(status.st_dev)) return true;
  if (node.volume_device == 0) {
    node.Find("disk", "no-disk");
    return false;
  }
  const bool real = S_ISREG(status.st_mode) && node.unnamed_devices.count(status.st_dev) == 0 &&
                    node.kernel_devices.count(status.st_dev) == 0;
  const std::string path = real ? PathOfDescriptor(file) : "";
  if (real && !IsCache(path)) {
    node.Find("disk", "not-on-disk", {{"path", path}});
  }
  return false;
}

void Report(Call& call, const char* error, int file) {
  call.node.disk->Failed();
  const std::string path = PathOfDescriptor(file);
  call.node.Find("disk", "disk-error",
                 {{"error", error}, {"call", FindCall(call.nr)->name}, {"file", path.substr(path.rfind('/') + 1)}});
}

// " .log", or empty. The rest of a file's name often has a number or random letters, and so may the extension.
std::string ExtensionForSite(int file) {
  const std::string path = file < 0 ? "" : PathOfDescriptor(file);
  const size_t dot = path.find_last_not_of("abcdefghijklmnopqrstuvwxyz-");
  return dot != std::string::npos && path[dot] == '.' ? " " + path.substr(dot) : "";
}

// The node ends here, if this is the point at which a fault strikes it. `file` is a regular file, or -1.
std::optional<Outcome> Crashes(Call& call, int file = -1) {
  if (!call.node.disk->ReachesCrash(FindCall(call.nr)->name + ExtensionForSite(file))) return std::nullopt;
  call.node.Find("crash", "crash", {{"call", FindCall(call.nr)->name}, {"now_ns", call.node.now()}});
  call.node.death = NodeDeath{.by_signal = true, .code = SIGKILL, .by_request = true, .by_fault = true};
  return Hold(call, std::make_unique<Wait>(Wait::OnSignal::kNever));
}

std::optional<Outcome> BeforeResize(Call& call, int file, uint64_t size) {
  struct stat status;
  if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode) || !IsOnDisk(call, file, status)) return std::nullopt;
  if (size != static_cast<uint64_t>(status.st_size)) {
    if (auto crash = Crashes(call, file)) return crash;
  }
  LogOf(call).Resize(file, size, call.node.now());
  return std::nullopt;
}

// Makes the kernel stop the write at the offset `end` of the file, after `size` bytes. False if it cannot be stopped.
bool CutWrite(Call& call, uint64_t size, uint64_t end) {
  if (call.nr == SYS_fallocate) return false;
  // These write in rounds, of which the one at a limit of file size would raise SIGXFSZ.
  if (call.nr == SYS_sendfile || call.nr == SYS_splice || call.nr == SYS_copy_file_range) {
    call.ReplaceArgument(call.nr == SYS_sendfile ? 3 : 4, size);
    return true;
  }
  // The limit cuts a write from several buffers too, whose list may be in read-only memory.
  rlimit before{};
  if (prlimit(call.pid(), RLIMIT_FSIZE, nullptr, &before) != 0) return false;
  const rlimit limit{std::min<rlim_t>(end, before.rlim_cur), before.rlim_max};
  if (prlimit(call.pid(), RLIMIT_FSIZE, &limit, nullptr) != 0) return false;
  call.AtExit([before](Call& call) { prlimit(call.pid(), RLIMIT_FSIZE, &before, nullptr); });
  return true;
}

// How many bytes of a write at the offset a full disk takes: the last block of the file has room to its end.
uint64_t FitOnFullDisk(Call& call, int fd, uint64_t file_size, uint64_t at, uint64_t size) {
  const uint64_t end = BlockEnd(file_size);
  if (at >= end) return 0;
  const uint64_t room = end - at;
  if (size <= room) return size;
  if (!CutWrite(call, room, end)) return 0;
  call.AtExit([fd, room](Call& call) {
    if (call.result() != static_cast<int64_t>(room)) return;  // the source had no more, or the call failed
    Report(call, "a short count", SeeDescriptor(*call.thread.process, fd).get());
  });
  return room;
}

// The directory of a path, and its last part.
std::pair<std::string, std::string> Split(std::string path) {
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  const size_t slash = path.rfind('/');
  if (slash == std::string::npos) return {".", path};
  return {slash == 0 ? "/" : path.substr(0, slash), path.substr(slash + 1)};
}

// A name on the node's disk; `directory` is not valid if it is elsewhere.
struct DiskName {
  ScopedFd directory;
  std::string name;
};
DiskName DiskNameOf(Call& call, int dirfd, const std::string& path) {
  const auto [directory, name] = Split(path);
  DiskName found{ResolvePath(call.node, *call.thread.process, dirfd, directory, true), name};
  struct stat status;
  const bool on_disk = found.directory.valid() && fstat(found.directory.get(), &status) == 0 &&
                       !(status.st_dev == call.node.view_device && IsCache(name)) &&
                       IsOnDisk(call, found.directory.get(), status);
  if (!on_disk) found.directory.Reset();
  return found;
}

// Records the change once the kernel has made it.
std::optional<Outcome> BeforeName(Call& call, std::optional<NameChange> change) {
  if (!change.has_value()) return std::nullopt;
  if (auto crash = Crashes(call)) return crash;
  call.AtExit([change = *std::move(change)](Call& call) {
    if (call.result() >= 0) LogOf(call).Add(change, call.node.now());
  });
  return std::nullopt;
}

// The range of the file that the descriptor names is durable from now on.
void SyncFile(Call& call, int fd, uint64_t from, uint64_t to, bool only_data) {
  const ScopedFd file = SeeDescriptor(*call.thread.process, fd);
  struct stat status;
  if (fstat(file.get(), &status) != 0) return;
  LogOf(call).Sync(status, from, to, only_data, call.node.now());
}

// The open files of a path: each once, however many descriptors share it.
std::vector<Disk::Listener> WhoHasOpen(const NodeState& node, const struct stat& file) {
  std::vector<Disk::Listener> found;
  for (const auto& process : node.processes) {
    if (!process->alive) continue;
    for (const int fd : OpenDescriptors(process->pid)) {
      struct stat status;
      const std::string link = absl::StrCat("/proc/", process->pid, "/fd/", fd);
      if (stat(link.c_str(), &status) != 0 || status.st_ino != file.st_ino || status.st_dev != file.st_dev) continue;
      const bool shared = std::any_of(found.begin(), found.end(), [&](const Disk::Listener& other) {
        return syscall(SYS_kcmp, other.pid, process->pid, KCMP_FILE, other.fd, fd) == 0;
      });
      if (!shared) found.push_back({process->pid, fd});
    }
  }
  return found;
}

// Fails the sync of a file, for this descriptor (-1: of a mapping) and for all others that have it open.
Outcome FailSync(Call& call, const ScopedFd& file, const struct stat& status, int fd, uint64_t from = 0,
                 uint64_t to = kToEnd) {
  Disk& disk = *call.node.disk;
  disk.log().FailSync(file.get(), from, to);
  disk.Damaged();
  Report(call, "EIO", file.get());
  std::vector<Disk::Listener> others = WhoHasOpen(call.node, status);
  std::erase_if(others, [&](const Disk::Listener& each) {
    return fd >= 0 && syscall(SYS_kcmp, each.pid, call.pid(), KCMP_FILE, each.fd, fd) == 0;
  });
  disk.TellAll(std::move(others));
  return Return(-EIO);
}

// Whether the call syncs one file, and not all.
bool SyncsFile(const Call& call) { return call.nr == SYS_fsync || call.nr == SYS_fdatasync; }

// A sync by a slow disk. Nothing is durable before its end.
class SlowSync : public Wait {
 public:
  SlowSync() : Wait(OnSignal::kLater) {}
  int64_t Expired(Call& call) override {
    if (SyncsFile(call)) {
      SyncFile(call, static_cast<int>(call.args[0]), 0, kToEnd, call.nr == SYS_fdatasync);
    } else {
      LogOf(call).SyncAll();
    }
    return 0;
  }
};

Outcome OnSync(Call& call) {
  Disk& disk = *call.node.disk;
  struct stat status {};  // of the file, if the call names one
  if (SyncsFile(call)) {
    const ScopedFd file = SeeDescriptor(*call.thread.process, static_cast<int>(call.args[0]));
    if (fstat(file.get(), &status) != 0 || !IsOnDisk(call, file.get(), status)) return Pass();
    if (auto crash = Crashes(call, S_ISREG(status.st_mode) ? file.get() : -1)) return *crash;
    if (S_ISREG(status.st_mode) && disk.Strikes(DiskFault::kFsyncError)) {
      return FailSync(call, file, status, static_cast<int>(call.args[0]));
    }
    if (disk.Hears(call.pid(), static_cast<int>(call.args[0]))) {
      Report(call, "EIO", file.get());
      return Return(-EIO);
    }
  } else if (auto crash = Crashes(call)) {
    return *crash;
  }
  NoteClosed(call.node);
  if (disk.fault() == DiskFault::kSlow) {
    return Hold(call, std::make_unique<SlowSync>(), call.node.clock.DeadlineAfter(kSlowSync));
  }
  if (SyncsFile(call)) {
    disk.log().Sync(status, 0, kToEnd, call.nr == SYS_fdatasync, call.node.now());
  } else {
    disk.log().SyncAll();
  }
  return Pass();
}

// The mappings of the process that are of files on its disk, shared, and touch the range of addresses.
std::vector<Mapping> SharedFiles(const Call& call, uint64_t from, uint64_t size) {
  std::vector<Mapping> mappings = ReadMappings(call.pid());
  std::erase_if(mappings, [&](const Mapping& mapping) {
    const bool touches = mapping.start < from + size && from < mapping.end;
    return !touches || !mapping.shared || mapping.inode == 0 || !call.node.IsDisk(mapping.device);
  });
  return mappings;
}

// The kernel would wait for all disks of this machine, and the node's files are in memory.
Outcome OnSyncAll(Call& call) {
  if (call.node.disk == nullptr) return Return(0);
  const Outcome outcome = OnSync(call);
  return outcome.kind == Outcome::Kind::kPass ? Return(0) : outcome;
}

Outcome OnMsync(Call& call) {
  if ((call.args[2] & MS_SYNC) == 0) return Pass();
  if (auto crash = Crashes(call)) return *crash;
  const uint64_t from = call.args[0], to = from + call.args[1];
  for (const Mapping& mapping : SharedFiles(call, from, call.args[1])) {
    if (call.node.disk->fault() == DiskFault::kFsyncError) {
      const ScopedFd file = ResolvePath(call.node, *call.thread.process, AT_FDCWD, mapping.path, true);
      struct stat status;
      const bool found = fstat(file.get(), &status) == 0;
      if (found && call.node.disk->Strikes(DiskFault::kFsyncError)) return FailSync(call, file, status, -1);
    }
    const uint64_t start = std::max(mapping.start, from) - mapping.start + mapping.offset;
    const uint64_t end = std::min(mapping.end, to) - mapping.start + mapping.offset;
    LogOf(call).SyncMapped(mapping.inode, start, end, call.node.now());
  }
  return Pass();
}

// Mappings that become writable.
Outcome OnProtect(Call& call) {
  if (!call.node.disk->maps_read_only) return Pass();
  for (const Mapping& mapping : SharedFiles(call, call.args[0], call.args[1])) {
    if (mapping.writable) continue;
    const ScopedFd file = ResolvePath(call.node, *call.thread.process, AT_FDCWD, mapping.path, true);
    if (file.valid()) LogOf(call).Map(file.get(), call.node.now());
  }
  return Pass();
}

Outcome OnWriteAt(Call& call) {
  const uint64_t size = call.nr == SYS_pwrite64 ? call.args[2] : TotalSize(Buffers(call));
  const auto fault = BeforeWrite(call, static_cast<int>(call.args[0]), static_cast<int64_t>(call.args[3]), size);
  return fault.value_or(Pass());
}

Outcome OnReadAt(Call& call) { return BeforeRead(call, static_cast<int>(call.args[0])).value_or(Pass()); }

Outcome OnCopy(Call& call) {
  int64_t offset = -1;
  if (call.args[3] != 0) ReadValue(call.pid(), call.args[3], &offset);
  return BeforeWrite(call, static_cast<int>(call.args[2]), offset, call.args[4]).value_or(Pass());
}

Outcome OnTruncate(Call& call) {
  const Process& process = *call.thread.process;
  std::string path;
  const ScopedFd file = call.nr == SYS_ftruncate ? SeeDescriptor(process, static_cast<int>(call.args[0]))
                        : ReadString(call.pid(), call.args[0], kMostPathBytes, &path)
                            ? ResolvePath(call.node, process, AT_FDCWD, path, true)
                            : ScopedFd();
  return BeforeResize(call, file.get(), call.args[1]).value_or(Pass());
}

std::optional<Outcome> PunchOnDisk(Call& call, const ScopedFd& file, uint64_t from, uint64_t size) {
  struct stat status;
  if (fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode) || !IsOnDisk(call, file.get(), status)) return {};
  if (auto crash = Crashes(call)) return crash;
  LogOf(call).Punch(file.get(), status, from, size, call.node.now());
  return std::nullopt;
}

Outcome AllocateOnDisk(Call& call) {
  const int fd = static_cast<int>(call.args[0]);
  const uint64_t mode = call.args[1], end = call.args[2] + call.args[3];
  const ScopedFd file = SeeDescriptor(*call.thread.process, fd);
  const bool grows = (mode & FALLOC_FL_KEEP_SIZE) == 0 && end > SizeOf(file.get());
  if ((mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0) {
    if (grows) return BeforeWrite(call, fd, static_cast<int64_t>(call.args[2]), call.args[3]).value_or(Pass());
    return PunchOnDisk(call, file, call.args[2], call.args[3]).value_or(Pass());
  }
  if (!grows) return Pass();
  if (call.node.disk->fault() == DiskFault::kFull) {
    Report(call, "ENOSPC", file.get());
    return Return(-ENOSPC);
  }
  return BeforeResize(call, file.get(), end).value_or(Pass());
}

// gyre interrupts a thread that runs for long, by the wall clock. The program must not see that: it calls again.
void RepeatInterrupted(Call& call) {
  if (call.result() == -EINTR) call.thread.regs.RepeatCall();
}

// The kernel allocates only the last byte of a large range: with that it checks the call and grows the file.
void ReserveWithoutPages(Call& call) {
  const uint64_t from = call.args[2], to = from + call.args[3];
  if ((call.args[1] & ~uint64_t{FALLOC_FL_KEEP_SIZE}) != 0) return AllocateReserved(call.node);
  ScopedFd file = SeeDescriptor(*call.thread.process, static_cast<int>(call.args[0]));
  if (call.args[1] != 0 || to > INT64_MAX) return AllocateIfShort(call.node, call.args[3]);
  if (!MayAllocateLater(call.node, file.get(), from, to)) return;
  call.ReplaceArgument(2, to - 1);
  call.ReplaceArgument(3, 1);
  call.AtExit([file = std::move(file), from, to](Call& call) {
    if (call.result() == 0) AllocateLater(call.node, file.get(), from, to);
  });
}

Outcome OnFallocate(Call& call) {
  const Outcome outcome = call.node.disk == nullptr ? Pass() : AllocateOnDisk(call);
  if (outcome.kind != Outcome::Kind::kPass) return outcome;
  call.AtExit(RepeatInterrupted);
  ReserveWithoutPages(call);
  return PassToExit();
}

// Which arguments of a call name what. A directory of -1 is the working directory.
struct NameCall {
  int nr;
  NameChange::Kind kind;
  int directory;
  int path;
  int from_directory = -1;
  int from_path = -1;
};
constexpr NameCall kNameCalls[] = {
    {SYS_link, NameChange::Kind::kMade, -1, 1},          {SYS_linkat, NameChange::Kind::kMade, 2, 3},
    {SYS_mkdir, NameChange::Kind::kMade, -1, 0},         {SYS_mkdirat, NameChange::Kind::kMade, 0, 1},
    {SYS_mknod, NameChange::Kind::kMade, -1, 0},         {SYS_mknodat, NameChange::Kind::kMade, 0, 1},
    {SYS_rename, NameChange::Kind::kRenamed, -1, 1, -1, 0}, {SYS_renameat, NameChange::Kind::kRenamed, 2, 3, 0, 1},
    {SYS_renameat2, NameChange::Kind::kRenamed, 2, 3, 0, 1}, {SYS_rmdir, NameChange::Kind::kRemoved, -1, 0},
    {SYS_symlink, NameChange::Kind::kMade, -1, 1},       {SYS_symlinkat, NameChange::Kind::kMade, 1, 2},
    {SYS_unlink, NameChange::Kind::kRemoved, -1, 0},     {SYS_unlinkat, NameChange::Kind::kRemoved, 0, 1},
};

Outcome OnName(Call& call) {
  const auto row = std::find_if(std::begin(kNameCalls), std::end(kNameCalls),
                                [&](const NameCall& each) { return static_cast<uint64_t>(each.nr) == call.nr; });
  const auto name = [&](int directory, int path) -> DiskName {
    std::string text;
    if (!ReadString(call.pid(), call.args[path], kMostPathBytes, &text) || text.empty()) return {};
    return DiskNameOf(call, directory < 0 ? AT_FDCWD : static_cast<int>(call.args[directory]), text);
  };
  const DiskName to = name(row->directory, row->path);
  if (!to.directory.valid()) return Pass();
  std::optional<NameChange> change;
  if (row->kind == NameChange::Kind::kMade) {
    change = LogOf(call).Make(to.directory.get(), to.name);
  } else if (row->kind == NameChange::Kind::kRemoved) {
    change = LogOf(call).Remove(to.directory.get(), to.name);
  } else if (const DiskName from = name(row->from_directory, row->from_path); from.directory.valid()) {
    const bool exchanges = call.nr == SYS_renameat2 && (call.args[4] & RENAME_EXCHANGE) != 0;
    change = LogOf(call).Rename(from.directory.get(), from.name, to.directory.get(), to.name, exchanges);
  }
  const bool changes = change.has_value();
  if (const auto crash = BeforeName(call, std::move(change))) return *crash;
  return changes ? PassToExit() : Pass();
}

}  // namespace

void NoteClosed(NodeState& node) {
  if (node.disk == nullptr) return;
  for (const FilePtr& file : node.disk->log().EmptiedFiles()) {
    if (WhoHasOpen(node, file->status).empty()) node.disk->log().Close(file);
  }
}

std::optional<Outcome> BeforeWrite(Call& call, int fd, int64_t offset, uint64_t size, bool durable) {
  if (call.node.disk == nullptr || size == 0) return std::nullopt;
  const ScopedFd file = BorrowDescriptor(call.thread, fd);
  const int flags = fcntl(file.get(), F_GETFL);
  struct stat status;
  const bool writes = flags >= 0 && (flags & O_ACCMODE) != O_RDONLY && fstat(file.get(), &status) == 0 &&
                      S_ISREG(status.st_mode) && IsOnDisk(call, file.get(), status);
  if (!writes) return std::nullopt;
  if (auto crash = Crashes(call, file.get())) return crash;
  const auto old_size = static_cast<uint64_t>(status.st_size);
  uint64_t at = static_cast<uint64_t>(offset);
  if ((flags & O_APPEND) != 0) {
    at = old_size;
  } else if (offset < 0) {
    at = static_cast<uint64_t>(lseek(file.get(), 0, SEEK_CUR));
  }
  if (call.node.disk->fault() == DiskFault::kFull) size = FitOnFullDisk(call, fd, old_size, at, size);
  if (size == 0) {
    Report(call, "ENOSPC", file.get());
    return Return(-ENOSPC);
  }
  // What has no name is gone after a power failure, unless it gets one yet.
  if (status.st_nlink == 0 && (flags & O_TMPFILE) != O_TMPFILE && !LogOf(call).MayReturn(status)) return std::nullopt;
  LogOf(call).Write(file.get(), status, at, size, call.node.now());
  if (!durable && (flags & O_DSYNC) == 0) return std::nullopt;
  const bool only_data = (flags & O_SYNC) != O_SYNC;
  call.AtExit([fd, at, size, only_data](Call& call) {
    if (call.result() <= 0) return;
    if (call.node.disk->Strikes(DiskFault::kFsyncError)) {
      const ScopedFd file = SeeDescriptor(*call.thread.process, fd);
      struct stat status {};
      fstat(file.get(), &status);
      call.SetResult(FailSync(call, file, status, fd, at, at + size).value);
      return;
    }
    SyncFile(call, fd, at, at + size, only_data);
    if (call.node.disk->Hears(call.pid(), fd)) call.SetResult(-EIO);
  });
  return std::nullopt;
}

std::optional<Outcome> BeforeRead(Call& call, int fd) {
  if (call.node.disk == nullptr || call.node.disk->fault() != DiskFault::kReadError) return std::nullopt;
  const ScopedFd file = SeeDescriptor(*call.thread.process, fd);
  struct stat status;
  const bool on_disk = fstat(file.get(), &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0 &&
                       call.node.IsDisk(status.st_dev);
  const bool is_source = on_disk && status.st_dev == call.node.view_device &&
                         (IsFromBefore(call.node, status) || !IsOnDisk(call, file.get(), status));
  if (!on_disk || is_source || !call.node.disk->Strikes(DiskFault::kReadError)) return std::nullopt;
  Report(call, "EIO", file.get());
  return Return(-EIO);
}

std::optional<Outcome> BeforeOpen(Call& call, int directory, const std::string& path, const ScopedFd& existing,
                                  uint64_t flags) {
  if (call.node.disk == nullptr || (flags & O_TMPFILE) == O_TMPFILE) return std::nullopt;
  // A descriptor that is opened after an error does not hear of it.
  if (call.node.disk->has_listeners()) {
    call.AtExit([](Call& call) { call.node.disk->Hears(call.pid(), static_cast<int>(call.result())); });
  }
  if (existing.valid()) {
    const bool fails = (flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
    return (flags & O_TRUNC) == 0 || fails ? std::nullopt : BeforeResize(call, existing.get(), 0);
  }
  if ((flags & O_CREAT) == 0 || path.empty()) return std::nullopt;
  const DiskName made = DiskNameOf(call, directory, path);
  return made.directory.valid() ? BeforeName(call, LogOf(call).Make(made.directory.get(), made.name)) : std::nullopt;
}

void BeforeMap(Call& call) {
  if (call.node.disk == nullptr) return;
  if ((call.args[2] & PROT_WRITE) == 0) {
    call.node.disk->maps_read_only = true;
    return;
  }
  const ScopedFd file = BorrowDescriptor(call.thread, static_cast<int>(call.args[4]));
  struct stat status;
  const bool writes = fstat(file.get(), &status) == 0 && S_ISREG(status.st_mode) &&
                      IsOnDisk(call, file.get(), status);
  // Shared memory is no disk: it is gone after a power failure.
  if (!writes || absl::StartsWith(PathOfDescriptor(file.get()), "/dev/shm/")) return;
  LogOf(call).Map(file.get(), call.node.now());
}

absl::Span<const CallRow> DiskCalls() {
  constexpr StopsFor kChanges = StopsFor::kFileChanges;
  static constexpr CallRow kRows[] = {
      FAULTS(copy_file_range, OnCopy, kChanges),
      UNDIGESTED(fallocate, OnFallocate, "fails with EINTR, for a file in memory, when the thread is interrupted"),
      FAULTS(fdatasync, OnSync, kChanges),
      FAULTS(fsync, OnSync, kChanges),
      FAULTS(ftruncate, OnTruncate, kChanges),
      FAULTS(link, OnName, kChanges),
      FAULTS(linkat, OnName, kChanges),
      FAULTS(mkdir, OnName, kChanges),
      FAULTS(mkdirat, OnName, kChanges),
      FAULTS(mknod, OnName, kChanges),
      FAULTS(mknodat, OnName, kChanges),
      StrikesIf(SYS_mprotect, "mprotect", 2, PROT_WRITE, OnProtect, kChanges),
      FAULTS(msync, OnMsync, kChanges),
      FAULTS(pread64, OnReadAt, StopsFor::kFileReads),
      FAULTS(preadv, OnReadAt, StopsFor::kFileReads),
      FAULTS(pwrite64, OnWriteAt, kChanges),
      FAULTS(pwritev, OnWriteAt, kChanges),
      FAULTS(rename, OnName, kChanges),
      FAULTS(renameat, OnName, kChanges),
      FAULTS(renameat2, OnName, kChanges),
      FAULTS(rmdir, OnName, kChanges),
      FAULTS(symlink, OnName, kChanges),
      FAULTS(symlinkat, OnName, kChanges),
      UNDIGESTED(sync, OnSyncAll, "waits for the disks of this machine"),
      FAULTS(syncfs, OnSync, kChanges),
      FAULTS(truncate, OnTruncate, kChanges),
      FAULTS(unlink, OnName, kChanges),
      FAULTS(unlinkat, OnName, kChanges),
  };
  return kRows;
}

}  // namespace gyre
