#include "sim/host/snapshot/open_files.h"

#include <linux/kcmp.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/timerfd.h>

#include <climits>
#include <utility>

#include "sim/base/file.h"
#include "sim/host/files/private_files.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/snapshot/proc_text.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre::snapshot {
namespace {

// open(2) sets this flag and pipe(2) does not. The C library defines O_LARGEFILE as 0.
constexpr int kKernelLargeFile = 0100000;
constexpr unsigned long kSetTimerTicks = _IOW('T', 0, uint64_t);  // linux/timerfd.h conflicts with fcntl.h
constexpr unsigned kMemoryDevices = 1;                            // the major number of /dev/null and /dev/zero
// Higher positions in a directory are its end, or cursors of calls/listing.cc.
constexpr uint64_t kFirstStablePosition = 1 << 30;

int FlagsIn(const std::string& info) { return static_cast<int>(ToNumber(Field(info, "flags"), 8)); }

std::string WithoutDeleted(const std::string& path) {
  return path.ends_with(kDeletedSuffix) ? path.substr(0, path.size() - kDeletedSuffix.size()) : path;
}

// "(1, 500)"
timespec ParseTimespec(const std::string& text) {
  return {static_cast<time_t>(ToNumber(text.substr(1))), static_cast<long>(ToNumber(text.substr(text.find(',') + 1)))};
}

// "lock: 1: POSIX ADVISORY WRITE 12 00:2a:7 0 EOF": proc_locks(5).
void RestoreLock(int number, const std::string& line, CallBatch* batch) {
  const std::vector<std::string> words = SplitWords(line);
  const bool is_exclusive = words.at(4) == "WRITE";
  if (words.at(2) == "FLOCK") return batch->Add(SYS_flock, number, (is_exclusive ? LOCK_EX : LOCK_SH) | LOCK_NB);
  struct flock range = {};
  range.l_type = is_exclusive ? F_WRLCK : F_RDLCK;
  range.l_start = static_cast<off_t>(ToNumber(words.at(7)));
  if (words.at(8) != "EOF") range.l_len = static_cast<off_t>(ToNumber(words.at(8))) - range.l_start + 1;
  batch->Add(SYS_fcntl, number, words.at(2) == "POSIX" ? F_SETLK : F_OFD_SETLK, batch->In(range));
}

std::pair<ScopedFd, ScopedFd> CreatePipe(int capacity, Attempt& attempt) {
  int ends[2] = {-1, -1};
  attempt.Check(pipe2(ends, O_CLOEXEC | O_NONBLOCK), "pipe");
  attempt.Check(fcntl(ends[1], F_SETPIPE_SZ, capacity), "F_SETPIPE_SZ");
  return {ScopedFd(ends[0]), ScopedFd(ends[1])};
}

ScopedFd Duplicate(int file, Attempt& attempt) { return attempt.Own(fcntl(file, F_DUPFD_CLOEXEC, 0), "dup"); }

}  // namespace

FileIndex OpenFiles::Add(int descriptor, ScopedFd copy, Attempt& attempt) {
  struct stat status = {};
  attempt.Check(fstat(descriptor, &status), "fstat");
  const pid_t self = getpid();
  std::vector<FileIndex>& alike = opened_by_id_[FileIdOf(status)];
  for (const FileIndex index : alike) {
    if (syscall(SYS_kcmp, self, self, KCMP_FILE, descriptor, files_[index].descriptor) == 0) return index;
  }
  File file{LinkTarget(ProcPath(self, Concat("fd/", descriptor)))};
  file.info = ReadProc(self, Concat("fdinfo/", descriptor));
  file.flags = FlagsIn(file.info);
  file.descriptor = descriptor;
  file.copy = std::move(copy);
  if (fcntl(descriptor, F_GETOWN_EX, &file.signal_owner) == 0 && file.signal_owner.pid != 0) {
    file.signal = fcntl(descriptor, F_GETSIG);
    file.signal_owner.pid = InnerId(ReadProc(file.signal_owner.pid, "status"), "NSpid");
    if (file.signal_owner.pid == 0 || S_ISDIR(status.st_mode)) attempt.Decline("signal-driven I/O of an unusual kind");
  }
  if (file.path == "anon_inode:[eventpoll]") file.epoll.emplace(file.info);
  if (file.path == "anon_inode:inotify")
    file.watches.emplace(descriptor, file.info, node_.watched_paths, node_.stub, attempt);
  files_.push_back(std::move(file));
  return alike.emplace_back(files_.size() - 1);
}

FileIndex OpenFiles::AddHeld(int file, Attempt& attempt) { return Add(file, ScopedFd(), attempt); }

FileIndex OpenFiles::AddProcLink(pid_t pid, std::string_view link, Attempt& attempt) {
  ScopedFd copy = attempt.Own(open(ProcPath(pid, link).c_str(), O_PATH | O_CLOEXEC), link);
  const int descriptor = copy.get();
  const FileIndex index = Add(descriptor, std::move(copy), attempt);
  if (link == "exe") files_[index].flags = O_RDONLY;  // PR_SET_MM_MAP rejects O_PATH
  return index;
}

FileIndex OpenFiles::AddMapped(const Mapping& mapping, int flags) {
  const auto [entry, is_new] = mapped_.try_emplace({{mapping.device, mapping.inode}, mapping.path, flags}, size());
  if (is_new) {
    files_.push_back({mapping.path, flags});
    files_.back().status.st_dev = mapping.device;
    files_.back().status.st_ino = mapping.inode;
  }
  return entry->second;
}

std::vector<SavedDescriptor> OpenFiles::AddDescriptors(const Process& process, Attempt& attempt) {
  std::vector<SavedDescriptor> descriptors;
  for (const int number : OpenDescriptors(process.pid)) {
    ScopedFd copy = attempt.Own(syscall(SYS_pidfd_getfd, process.pidfd.get(), number, 0), "pidfd_getfd");
    const int descriptor = copy.get();
    const std::string info = ReadProc(process.pid, Concat("fdinfo/", number));
    SavedDescriptor saved = {number, Add(descriptor, std::move(copy), attempt), (FlagsIn(info) & O_CLOEXEC) != 0};
    for (const std::string& line : SplitLines(info)) {
      if (!line.starts_with("lock:")) continue;
      if (SplitWords(line).at(2) == "LEASE") attempt.Decline("a file lease");
      saved.locks.push_back(line);
    }
    if (File& file = files_[saved.file]; file.epoll.has_value() && !file.has_epoll_owner) {
      saved.fills_epoll = file.epoll->TakeItemsFrom(process.pid, process.pidfd.get(), number, attempt);
      file.has_epoll_owner = saved.fills_epoll;
    }
    descriptors.push_back(std::move(saved));
  }
  return descriptors;
}

void OpenFiles::SavePipe(const File& file, const Inside& inside) {
  if ((file.flags & (O_DIRECT | O_PATH)) != 0) return inside.attempt.Decline("a pipe with O_DIRECT or O_PATH");
  Pipe& pipe = pipes_[file.status.st_ino];
  pipe.capacity = fcntl(file.descriptor, F_GETPIPE_SZ);
  int unread = 0;
  ioctl(file.descriptor, FIONREAD, &unread);
  if (unread == 0 || (file.flags & O_ACCMODE) == O_WRONLY) return;
  // A pipe counts pages, and a restore packs the data into fewer of them. gyre never fills stdin.
  if (unread > PIPE_BUF && file.status.st_ino != node_.in.inode()) {
    return inside.attempt.Decline("a pipe with over 4 KiB of unread data");
  }
  const auto [from, to] = CreatePipe(pipe.capacity, inside.attempt);
  pipe.unread.resize(static_cast<size_t>(unread));
  tee(file.descriptor, to.get(), pipe.unread.size(), SPLICE_F_NONBLOCK);
  if (read(from.get(), pipe.unread.data(), pipe.unread.size()) != unread) inside.attempt.Fail("cannot copy a pipe");
}

void OpenFiles::SavePath(File& file, const Inside& inside) {
  const mode_t mode = file.status.st_mode;
  const bool is_plain = S_ISREG(mode) || S_ISDIR(mode) || (file.flags & O_PATH) != 0 ||
                        (S_ISCHR(mode) && major(file.status.st_rdev) == kMemoryDevices);
  if (S_ISFIFO(mode) && !is_plain) return inside.attempt.Decline("an open FIFO");
  if (!file.path.starts_with('/') || !is_plain || file.status.st_dev == node_.proc_device) {
    return inside.attempt.Decline(Concat("a file descriptor for ", file.path));
  }
  const uint64_t position = ToNumber(Field(file.info, "pos"));
  if (S_ISDIR(mode) && position != 0 && position < kFirstStablePosition) {
    return inside.attempt.Decline("an unfinished directory listing");
  }
  const FileId id = FileIdOf(file.status);
  if (struct stat named = {}; lstat(file.path.c_str(), &named) == 0 && FileIdOf(named) == id) return;
  if (const std::string path = tree_.PathOf(id); !path.empty()) {
    file.path = path;
    return;
  }
  if (!file.path.ends_with(kDeletedSuffix)) return inside.attempt.Decline(Concat("an unreachable file: ", file.path));
  file.kind = Kind::kUnlinked;
  tree_.SaveUnlinked(file.descriptor, file.status, WithoutDeleted(file.path), inside);
}

void OpenFiles::SaveOpened(File& file, const Inside& inside) {
  fstat(file.descriptor, &file.status);
  if (file.path.starts_with("pipe:")) {
    file.kind = Kind::kPipe;
    SavePipe(file, inside);
  } else if (file.path.starts_with("socket:")) {
    file.kind = Kind::kSocket;
    const int family = SocketOption(file.descriptor, SOL_SOCKET, SO_DOMAIN);
    if (family == AF_INET || family == AF_INET6) return ip_sockets_.Save(file.descriptor, file.status.st_ino, inside);
    if (family != AF_UNIX) return inside.attempt.Decline("a socket that is neither IP nor Unix");
    if (ToNumber(Field(file.info, "scm_fds")) != 0)
      return inside.attempt.Decline("a socket with unread ancillary data");
    unix_sockets_.Save(file.descriptor, file.status.st_ino, tree_, inside);
  } else if (file.epoll.has_value()) {
    file.kind = Kind::kEpoll;
    if (!file.has_epoll_owner) inside.attempt.Decline("an epoll instance with a closed file descriptor");
  } else if (file.watches.has_value()) {
    file.kind = Kind::kInotify;
  } else if (file.path == "anon_inode:[eventfd]") {
    file.kind = Kind::kEventfd;
  } else if (file.path == "anon_inode:[signalfd]") {
    file.kind = Kind::kSignalfd;
  } else if (file.path == "anon_inode:[timerfd]") {
    file.kind = Kind::kTimerfd;
  } else if (file.path == "anon_inode:[pidfd]") {
    file.kind = Kind::kPidfd;
    if (InnerId(file.info, "NSpid") <= 0) inside.attempt.Decline("a pidfd of a reaped process");
  } else {
    SavePath(file, inside);
  }
}

void OpenFiles::SaveMapped(File& file, const Inside& inside) {
  const std::string path = file.path.ends_with(kDeletedSuffix) ? tree_.PathOf(FileIdOf(file.status)) : file.path;
  if (!path.empty()) {
    file.path = path;
    if (stat(path.c_str(), &file.status) != 0) inside.attempt.Decline(Concat("an unreachable file: ", path));
    return;
  }
  file.kind = Kind::kUnlinked;
  file.status.st_mode = S_IFREG | S_IRWXU;
  tree_.SaveUnlinked(-1, file.status, WithoutDeleted(file.path), inside);
}

void OpenFiles::Save(Attempt& attempt) {
  RunInside(node_.stub, attempt, [&](const Inside& inside) {
    // A file descriptor gives the whole content of an unlinked file, so mappings come second.
    for (File& file : files_) {
      if (!file.info.empty() && attempt.ok()) SaveOpened(file, inside);
    }
    for (File& file : files_) {
      if (file.info.empty() && attempt.ok()) SaveMapped(file, inside);
    }
  });
  for (File& file : files_) {
    if (!file.epoll.has_value() && !file.watches.has_value()) file.copy.Reset();
  }
  if (!attempt.ok()) return;
  ip_sockets_.Complete(node_, attempt);
  unix_sockets_.Complete(attempt);
}

void OpenFiles::Seal() {
  for (File& file : files_) {
    if (file.epoll.has_value()) file.epoll->TakeReadyList(file.descriptor);
    if (file.watches.has_value()) file.watches->TakeNextNumber(file.descriptor);
    file.copy.Reset();
  }
}

void OpenFiles::RestorePipes(const std::map<uint64_t, PipeEnds>& streams, std::vector<ScopedFd>* opened,
                             const Inside& inside) const {
  std::map<uint64_t, PipeEnds> ends = streams;
  std::vector<std::pair<ScopedFd, ScopedFd>> created;
  for (const auto& [inode, pipe] : pipes_) {
    if (!ends.contains(inode)) {
      const auto& [from, to] = created.emplace_back(CreatePipe(pipe.capacity, inside.attempt));
      ends[inode] = {from.get(), to.get()};
    }
    inside.attempt.Check(write(ends[inode].write, pipe.unread.data(), pipe.unread.size()), "fill a pipe");
  }
  for (FileIndex i = 0; i < size(); ++i) {
    const File& file = files_[i];
    if (file.kind != Kind::kPipe) continue;
    const int access = file.flags & O_ACCMODE;
    const int end = access == O_RDONLY ? ends[file.status.st_ino].read : ends[file.status.st_ino].write;
    const bool was_reopened = (file.flags & kKernelLargeFile) != 0;
    (*opened)[i] = was_reopened ? inside.Reopen(end, access | O_NONBLOCK) : Duplicate(end, inside.attempt);
  }
}

ScopedFd OpenFiles::RestoreAnonymous(const File& file, Attempt& attempt) {
  const auto number = [&](const char* name, int base = 10) { return ToNumber(Field(file.info, name), base); };
  if (file.kind == Kind::kEpoll || file.kind == Kind::kPidfd)
    return attempt.Own(epoll_create1(EPOLL_CLOEXEC), "epoll_create1");
  if (file.kind == Kind::kInotify) return attempt.Own(inotify_init1(IN_CLOEXEC), "inotify_init");
  if (file.kind == Kind::kSignalfd) {
    const uint64_t mask = number("sigmask", 16);
    return attempt.Own(syscall(SYS_signalfd4, -1, &mask, sizeof mask, SFD_CLOEXEC), "signalfd");
  }
  if (file.kind == Kind::kEventfd) {
    const int mode = number("eventfd-semaphore") != 0 ? EFD_SEMAPHORE : 0;
    ScopedFd event = attempt.Own(eventfd(0, EFD_CLOEXEC | mode), "eventfd");
    attempt.Check(eventfd_write(event.get(), number("eventfd-count", 16)), "eventfd_write");
    return event;
  }
  ScopedFd timer = attempt.Own(timerfd_create(static_cast<int>(number("clockid")), TFD_CLOEXEC), "timerfd_create");
  const itimerspec setting = {ParseTimespec(Field(file.info, "it_interval")),
                              ParseTimespec(Field(file.info, "it_value"))};
  attempt.Check(timerfd_settime(timer.get(), 0, &setting, nullptr), "timerfd_settime");
  if (const uint64_t ticks = number("ticks"))
    attempt.Check(ioctl(timer.get(), kSetTimerTicks, &ticks), "timerfd ticks");
  return timer;
}

void OpenFiles::FinishFile(const File& file, int opened, Renumbering* numbers, Attempt& attempt) {
  struct stat now = {};
  if (!attempt.Check(fstat(opened, &now), file.path)) return;
  const struct stat& saved = file.status;
  if (file.kind == Kind::kUnlinked) numbers->files[FileIdOf(saved)] = FileIdOf(now);
  if (file.kind == Kind::kPipe || file.kind == Kind::kSocket) {
    numbers->streams[saved.st_ino] = now.st_ino;
    attempt.Check(fchown(opened, saved.st_uid, saved.st_gid), file.path);
    if (now.st_mode != saved.st_mode) fchmod(opened, saved.st_mode & ALLPERMS);
  }
  if (file.info.empty() || (file.flags & O_PATH) != 0) return;
  attempt.Check(fcntl(opened, F_SETFL, file.flags & ~O_ASYNC), file.path);
  const auto position = static_cast<off_t>(ToNumber(Field(file.info, "pos")));
  if (position != 0) attempt.Check(lseek(opened, position, SEEK_SET), file.path);
}

std::vector<ScopedFd> OpenFiles::Restore(const std::map<uint64_t, PipeEnds>& streams, Renumbering* numbers,
                                         const Inside& inside) const {
  Attempt& attempt = inside.attempt;
  const std::map<FileId, ScopedFd> unlinked = tree_.CreateUnlinked(inside);
  std::map<uint64_t, ScopedFd> sockets = ip_sockets_.Restore(numbers, inside);
  sockets.merge(unix_sockets_.Restore(inside));
  std::vector<ScopedFd> opened(size());
  RestorePipes(streams, &opened, inside);
  for (FileIndex i = 0; i < size() && attempt.ok(); ++i) {
    const File& file = files_[i];
    const int flags = S_ISDIR(file.status.st_mode) ? file.flags : file.flags & ~O_TMPFILE;
    if (file.kind == Kind::kNamed) {
      opened[i] = attempt.Own(open(file.path.c_str(), flags | O_CLOEXEC), file.path);
    } else if (file.kind == Kind::kUnlinked) {
      const int handle = unlinked.at(FileIdOf(file.status)).get();
      opened[i] = (flags & O_PATH) != 0 ? Duplicate(handle, attempt) : inside.Reopen(handle, flags & ~O_NOFOLLOW);
    } else if (file.kind == Kind::kSocket) {
      opened[i] = std::move(sockets[file.status.st_ino]);
    } else if (file.kind != Kind::kPipe) {
      opened[i] = RestoreAnonymous(file, attempt);
    }
    FinishFile(file, opened[i].get(), numbers, attempt);
    // The saved memory would not fit the code of a program that was rebuilt.
    const bool is_of_machine = file.kind == Kind::kNamed && file.info.empty() && IsUntouched(node_, file.status);
    if (struct stat now = {}; is_of_machine && fstat(opened[i].get(), &now) == 0 &&
                              FromTimespec(now.st_mtim) != FromTimespec(file.status.st_mtim)) {
      attempt.Fail(Concat(file.path, " has changed"));
    }
  }
  return opened;
}

void OpenFiles::RestoreWatches(const std::vector<ScopedFd>& opened, pid_t stub, Attempt& attempt) const {
  for (FileIndex i = 0; i < size(); ++i) {
    if (!files_[i].watches.has_value()) continue;
    RunInside(stub, attempt, [&](const Inside& inside) { files_[i].watches->Restore(opened[i].get(), inside); });
  }
}

void OpenFiles::RestorePidfd(FileIndex index, size_t number, CallBatch* batch) const {
  const File& file = files_[index];
  if (file.kind != Kind::kPidfd) return;
  batch->Add(SYS_pidfd_open, InnerId(file.info, "NSpid"), file.flags & (O_NONBLOCK | O_EXCL));  // O_EXCL: of a thread
  batch->Add(SYS_dup3, 0, number);
  batch->Add(SYS_close, 0);
}

void OpenFiles::RestoreOwnedState(const std::vector<SavedDescriptor>& descriptors, CallBatch* batch) const {
  for (const SavedDescriptor& descriptor : descriptors) {
    const File& file = files_[descriptor.file];
    for (const std::string& lock : descriptor.locks) RestoreLock(descriptor.number, lock, batch);
    if (descriptor.fills_epoll) file.epoll->Restore(descriptor.number, batch);
    if (file.signal_owner.pid != 0) {
      batch->Add(SYS_fcntl, descriptor.number, F_SETOWN_EX, batch->In(file.signal_owner));
      batch->Add(SYS_fcntl, descriptor.number, F_SETSIG, file.signal);
    }
    if ((file.flags & O_ASYNC) != 0) batch->Add(SYS_fcntl, descriptor.number, F_SETFL, file.flags);
    // Clients get the last caller of listen as SO_PEERCRED.
    const std::optional<int> backlog = unix_sockets_.BacklogOf(file.status.st_ino);
    if (file.kind == Kind::kSocket && backlog.has_value()) batch->Add(SYS_listen, descriptor.number, *backlog);
  }
}

}  // namespace gyre::snapshot
