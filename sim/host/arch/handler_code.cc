// The fast path: code that is copied into programs and runs there. It makes the same kernel queries and decisions that
// gyre would make at a ptrace stop (calls/io.cc, poll.cc, futex.cc, timer.cc, files.cc, stat.cc, memory.cc,
// closing.cc). When in doubt, it declines before it has changed anything, and the call takes the slow path.
//
// The code is one section that refers to nothing outside itself, and uses no vector registers. It touches the program's
// memory only where the kernel has just done so. None of its system calls can block or raise a signal.
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/netlink.h>
#include <linux/openat2.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstddef>
#include <cstdint>
#include <iterator>

#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/call_handler.h"
#include "sim/host/arch/call_numbers.h"

// The system calls that the entry passes to gyre_handle_call, in addition to an architecture's older forms of them.
// Each causes a ptrace stop if it is declined. Other calls return before they read CallDesk: they may never stop, and a
// loop around such a call must take the same steps whether the fast path is enabled or not (compute/endless_loop.cc).
#define HANDLED_CALLS                                                                                              \
  SYS_futex, SYS_read, SYS_write, SYS_epoll_pwait, SYS_close, SYS_fstat, SYS_getdents64, SYS_mmap, SYS_newfstatat, \
      SYS_openat, SYS_ppoll, SYS_readv, SYS_timerfd_settime, SYS_recvfrom, SYS_recvmsg, SYS_sendto, SYS_socket,    \
      SYS_epoll_ctl, SYS_getsockopt, SYS_ioctl, SYS_setsockopt, SYS_shutdown
#define AS_TEXT(...) #__VA_ARGS__
#define EXPANDED_AS_TEXT(...) AS_TEXT(__VA_ARGS__)
#define IN_HANDLER [[gnu::always_inline]] inline

#if defined(__aarch64__)
#include "sim/host/arch/arm64/handler_entry.h"
#else
#include "sim/host/arch/x86_64/handler_entry.h"
#endif

namespace gyre {
namespace {

using Kind = HandledCall::Kind;

// As the entry has pushed them.
struct SavedCall {
  int64_t nr_or_result;
  uint64_t args[6];
};

template <typename T>
IN_HANDLER volatile T& At(uint64_t address) {
  return *reinterpret_cast<volatile T*>(address);  // NOLINT(performance-no-int-to-ptr): addresses come as numbers
}
IN_HANDLER uint64_t AddressOf(const volatile void* object) { return reinterpret_cast<uint64_t>(object); }

IN_HANDLER volatile CallDesk& Desk() { return At<CallDesk>(kClockPageAddress + kDeskOffset); }
IN_HANDLER volatile struct stat& Status() { return Desk().status; }
IN_HANDLER volatile int64_t& Now() { return At<int64_t>(kClockPageAddress); }

IN_HANDLER int64_t PassThrough(const SavedCall& call) {
  return Gate(call.nr_or_result, call.args[0], call.args[1], call.args[2], call.args[3], call.args[4], call.args[5]);
}

// Uses ppoll, which the kernel simply repeats if gyre has interrupted the thread.
IN_HANDLER int64_t PollAtOnce(uint64_t entries, uint64_t count) {
  volatile timespec at_once;
  at_once.tv_sec = 0;
  at_once.tv_nsec = 0;
  return Gate(SYS_ppoll, entries, count, AddressOf(&at_once));
}

// The events of the file descriptor; POLLNVAL on errors.
IN_HANDLER int EventsOf(uint64_t fd, short events) {
  volatile pollfd entry;
  entry.fd = static_cast<int>(fd);
  entry.events = events;
  entry.revents = 0;
  return static_cast<int>(fd) < 0 || PollAtOnce(AddressOf(&entry), 1) < 0 ? POLLNVAL : entry.revents;
}

IN_HANDLER bool IsNonBlocking(uint64_t fd) {
  const int64_t flags = Gate(SYS_fcntl, fd, F_GETFL);
  return flags >= 0 && (flags & O_NONBLOCK) != 0;
}

// Leaves the file descriptor's status in Status().
IN_HANDLER bool LookAt(uint64_t fd) { return Gate(SYS_fstat, fd, AddressOf(&Status())) == 0; }

// Records the call for gyre, and sets its result.
IN_HANDLER bool Done(SavedCall& call, int64_t result, Kind kind, bool may_ready = false) {
  const uint32_t count = Desk().call_count;
  volatile HandledCall& note = Desk().calls[count];
  note.nr = static_cast<uint16_t>(call.nr_or_result);
  note.kind = kind;
  note.may_ready = may_ready;
  note.number = static_cast<int32_t>(result);
  note.now = Now();
  note.value = call.args[0];
  Desk().call_count = count + 1;
  if (may_ready || (kind == Kind::kWake && result > 0)) Desk().others_wait = true;
  if (call.nr_or_result != SYS_read && call.nr_or_result != SYS_readv && call.nr_or_result != SYS_close) {
    if (Desk().digested_left > 0) Desk().digested_left = Desk().digested_left - 1;
    // Make the next clock read stop, so that gyre can charge its cost.
    if (Desk().starts) At<int64_t>(kClockPageAddress + kClockLimitOffset) = INT64_MIN;
  }
  call.nr_or_result = result;
  return true;
}

IN_HANDLER bool HasEmptyPollBudget() {
  return Desk().empty_polls_left > 0 && Now() + Desk().empty_poll_cost < Desk().look_at;
}

IN_HANDLER bool DoneEmptyPoll(SavedCall& call, int64_t result, bool may_ready = false) {
  Desk().empty_polls_left = Desk().empty_polls_left - 1;
  Now() = Now() + Desk().empty_poll_cost;
  return Done(call, result, Kind::kEmptyPoll, may_ready);
}

// Whether the call transfers at least one byte, and not on the node's stdin, stdout or stderr. Fills Status().
IN_HANDLER bool IsPlainTransfer(const SavedCall& call) {
  if (call.args[2] - 1 >= INT32_MAX || !LookAt(call.args[0])) return false;
  const uint64_t inode = Status().st_ino;
  return !S_ISFIFO(Status().st_mode) ||
         (inode != Desk().streams[0] && inode != Desk().streams[1] && inode != Desk().streams[2]);
}

// Kernel files whose reads can block, such as /proc/kmsg, have size 0.
IN_HANDLER bool ReadFile(SavedCall& call) {
  return Status().st_size > 0 && Desk().may_read_files && Done(call, PassThrough(call), Kind::kMade);
}

IN_HANDLER bool Read(SavedCall& call) {
  const uint64_t fd = call.args[0];
  if ((static_cast<int>(fd) == 0 && Desk().stdin_is_first) || !IsPlainTransfer(call)) return false;
  if (S_ISREG(Status().st_mode)) return ReadFile(call);
  const bool is_pipe = S_ISFIFO(Status().st_mode);
  if (!is_pipe && !(S_ISSOCK(Status().st_mode) && Desk().may_use_sockets)) return false;
  const int events = EventsOf(fd, POLLIN);
  if ((events & POLLNVAL) != 0) return false;
  if (events != 0) return Done(call, PassThrough(call), Kind::kMade, is_pipe);
  return HasEmptyPollBudget() && IsNonBlocking(fd) && DoneEmptyPoll(call, PassThrough(call), is_pipe);
}

IN_HANDLER bool ReadVector(SavedCall& call) {
  return static_cast<int>(call.args[0]) != 0 && LookAt(call.args[0]) && S_ISREG(Status().st_mode) && ReadFile(call);
}

// A socket with such a peer is already bound.
IN_HANDLER bool HasInternetPeer(uint64_t fd) {
  volatile sa_family_t family = AF_UNSPEC;
  volatile socklen_t size = sizeof family;
  return Gate(SYS_getpeername, fd, AddressOf(&family), AddressOf(&size)) == 0 &&
         (family == AF_INET || family == AF_INET6);
}

// A writable socket accepts PIPE_BUF bytes without blocking.
IN_HANDLER bool Send(SavedCall& call, uint64_t flags) {
  const uint64_t fd = call.args[0];
  if (Desk().may_name_sockets && !HasInternetPeer(fd)) return false;
  const bool may_block = (flags & MSG_DONTWAIT) == 0 && !IsNonBlocking(fd);
  const int events = EventsOf(fd, POLLOUT);
  if ((events & POLLNVAL) != 0 || (may_block && (events != POLLOUT || call.args[2] > PIPE_BUF))) return false;
  const int64_t result = Gate(SYS_sendto, fd, call.args[1], call.args[2], flags | MSG_NOSIGNAL);
  // A broken connection stays broken, and the slow path raises SIGPIPE.
  return result != -EPIPE && Done(call, result, Kind::kMade, true);
}

IN_HANDLER bool Write(SavedCall& call) {
  const uint64_t fd = call.args[0];
  if (static_cast<int>(fd) <= 2 || !Desk().may_use_sockets || !IsPlainTransfer(call)) return false;
  // A writable pipe accepts PIPE_BUF bytes without blocking. A pipe without a reader reports an error.
  if (S_ISFIFO(Status().st_mode)) {
    return call.args[2] <= PIPE_BUF && EventsOf(fd, POLLOUT) == POLLOUT &&
           Done(call, PassThrough(call), Kind::kMade, true);
  }
  return S_ISSOCK(Status().st_mode) && Send(call, 0);
}

IN_HANDLER bool Receive(SavedCall& call, uint64_t flags) {
  if ((static_cast<int>(flags) & ~(MSG_DONTWAIT | MSG_PEEK | MSG_CMSG_CLOEXEC)) != 0) return false;
  const int events = EventsOf(call.args[0], POLLIN);
  return events != 0 && (events & POLLNVAL) == 0 && Done(call, PassThrough(call), Kind::kMade, true);
}

IN_HANDLER bool MakeSocket(SavedCall& call) {
  const auto family = static_cast<int>(call.args[0]);
  const int type = static_cast<int>(call.args[1]) & ~(SOCK_CLOEXEC | SOCK_NONBLOCK);
  const auto protocol = static_cast<int>(call.args[2]);
  const bool is_tcp = type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP);
  const bool is_internet =
      (family == AF_INET || family == AF_INET6) && (is_tcp || (type == SOCK_DGRAM && protocol == 0));
  const bool is_netlink = family == AF_NETLINK && protocol == NETLINK_ROUTE && Desk().may_name_sockets;
  return (is_internet || is_netlink) && Done(call, PassThrough(call), Kind::kMade);
}

// Whether the call sets or reads an option that gyre leaves to the kernel.
IN_HANDLER bool IsPlainOption(const SavedCall& call) {
  if (call.nr_or_result == SYS_ioctl) return call.args[1] == FIONBIO;
  if (call.nr_or_result == SYS_getsockopt) return call.args[1] == SOL_SOCKET && call.args[2] == SO_ERROR;
  return call.args[1] == IPPROTO_TCP && call.args[2] == TCP_NODELAY;
}

IN_HANDLER bool UseSocket(SavedCall& call) {
  const int64_t nr = call.nr_or_result;
  if (!Desk().has_network || !Desk().may_use_sockets) return false;
  if (nr == SYS_socket) return MakeSocket(call);
  const uint64_t fd = nr == SYS_epoll_ctl ? call.args[2] : call.args[0];
  if (static_cast<int>(fd) <= 2 || !LookAt(fd) || !S_ISSOCK(Status().st_mode)) return false;
  if (nr == SYS_recvfrom || nr == SYS_recvmsg) return Receive(call, nr == SYS_recvmsg ? call.args[2] : call.args[3]);
  if (nr == SYS_sendto) {
    return call.args[4] == 0 && (call.args[3] & ~uint64_t{MSG_DONTWAIT | MSG_NOSIGNAL}) == 0 &&
           Send(call, call.args[3]);
  }
  const bool may_ready = nr == SYS_epoll_ctl || nr == SYS_shutdown;
  return (may_ready || IsPlainOption(call)) && Done(call, PassThrough(call), Kind::kMade, may_ready);
}

// A poll that has found something: it costs time only if it would not have waited.
IN_HANDLER bool DoneReady(SavedCall& call, int64_t result, bool would_wait) {
  if (!would_wait) Now() = Now() + Desk().tick;
  return Done(call, result, Kind::kMade);
}

IN_HANDLER bool MayPoll() { return Desk().may_poll && Now() + Desk().tick < Desk().look_at; }

IN_HANDLER bool EpollWait(SavedCall& call) {
  const bool has_mask = call.nr_or_result == SYS_epoll_pwait && call.args[4] != 0;
  if (!MayPoll() || static_cast<int>(call.args[2]) <= 0 || has_mask) return false;
  const bool would_wait = static_cast<int>(call.args[3]) != 0;
  const int events = EventsOf(call.args[0], POLLIN);
  if ((events & POLLNVAL) != 0 || (events == 0 && (would_wait || !HasEmptyPollBudget()))) return false;
  const int64_t result = Gate(SYS_epoll_pwait, call.args[0], call.args[1], call.args[2]);
  return events == 0 ? DoneEmptyPoll(call, result) : DoneReady(call, result, would_wait);
}

// Handles a poll of a few file descriptors, if one is ready and none is the node's stdin. The slow path rewrites all
// results, so it is safe to decline after the call.
IN_HANDLER bool Poll(SavedCall& call) {
  constexpr uint64_t kMaxEntries = 4;
  const bool is_plain = call.nr_or_result == SYS_poll;
  if (!MayPoll() || call.args[1] > kMaxEntries) return false;
  if (!is_plain && (call.args[2] != 0 || call.args[3] != 0)) return false;  // ppoll with a timeout or a mask
  const int64_t ready = PollAtOnce(call.args[0], call.args[1]);
  if (ready <= 0) return false;
  for (uint64_t i = 0; i < call.args[1]; ++i) {
    const int fd = At<pollfd>(call.args[0] + i * sizeof(pollfd)).fd;
    if (fd < 0) continue;
    if (fd == 0 || !LookAt(static_cast<uint64_t>(fd))) return false;
    if (S_ISFIFO(Status().st_mode) && Status().st_ino == Desk().streams[0]) return false;
  }
  return DoneReady(call, ready, !is_plain || static_cast<int>(call.args[2]) != 0);
}

// Handles a one-shot timer. gyre sets the timer at the next ptrace stop, before it checks any deadline.
IN_HANDLER bool SetTimer(SavedCall& call) {
  const auto fd = static_cast<uint32_t>(call.args[0]);
  const uint64_t flags = call.args[1];
  if (fd >= 64 || (Desk().timers >> fd & 1) == 0 || (flags & ~uint64_t{TFD_TIMER_ABSTIME}) != 0) return false;
  if (call.args[3] != 0 || Now() >= Desk().turn_end) return false;
  // The kernel looks up the file descriptor only after it has checked that the times are readable and valid.
  if (Gate(SYS_timerfd_settime, UINT64_MAX, 0, call.args[2]) != -EBADF) return false;
  const volatile itimerspec& times = At<itimerspec>(call.args[2]);
  const bool repeats = times.it_interval.tv_sec != 0 || times.it_interval.tv_nsec != 0;
  if (repeats || times.it_value.tv_sec > UINT32_MAX) return false;
  volatile HandledCall& note = Desk().calls[Desk().call_count];
  Done(call, 0, flags == 0 ? Kind::kTimerSet : Kind::kTimerSetAt);
  note.number = static_cast<int32_t>(fd);
  note.value = static_cast<uint64_t>(times.it_value.tv_sec * 1'000'000'000 + times.it_value.tv_nsec);
  return true;
}

// A futex wait always stops. Neither call here can block: the first only compares, and the second passes a wrong value.
IN_HANDLER void LookAtWait(const SavedCall& call) {
  const int command = static_cast<int>(call.args[1]) & ~FUTEX_CLOCK_REALTIME;
  if (command != FUTEX_WAIT_PRIVATE && command != FUTEX_WAIT_BITSET_PRIVATE) return;
  const uint64_t word = call.args[0], value = call.args[2], timeout = call.args[3];
  if (Gate(SYS_futex, word, FUTEX_CMP_REQUEUE_PRIVATE, 0, 0, word, value) != 0) return;
  if (timeout != 0) {
    if (Gate(SYS_futex, word, FUTEX_WAIT_PRIVATE, ~value, timeout) != -EAGAIN) return;
    Desk().futex_wait.timeout.tv_sec = At<timespec>(timeout).tv_sec;
    Desk().futex_wait.timeout.tv_nsec = At<timespec>(timeout).tv_nsec;
  }
  Desk().futex_wait.has_value = true;
}

// Only counts the waiters. gyre chooses which threads to wake at the next ptrace stop, before any of them can run.
IN_HANDLER bool Wake(SavedCall& call) {
  if (!Desk().may_wake || Now() >= Desk().turn_end) return false;
  if (static_cast<int>(call.args[2]) <= 0 || call.args[0] % sizeof(uint32_t) != 0) return false;
  int64_t woken = 0;
  uint32_t left = 0;
  for (uint32_t i = 0; i < Desk().waiter_count; ++i) {
    const uint64_t address = Desk().waiters[i];
    if (address == call.args[0] && woken < static_cast<int>(call.args[2])) {
      ++woken;
    } else {
      Desk().waiters[left++] = address;
    }
  }
  Desk().waiter_count = left;
  return Done(call, woken, Kind::kWake);
}

IN_HANDLER bool Close(SavedCall& call) {
  const auto fd = static_cast<uint32_t>(call.args[0]);
  return fd > 2 && fd < 64 && (Desk().kept >> fd & 1) == 0 && Done(call, PassThrough(call), Kind::kClosed);
}

// Handles the open of a missing file, which runtimes try in each directory of a search path. gyre's virtual files are
// below /dev, /etc, /proc and /sys. Any other path reaches them only through a link to another file system. gyre may
// also provide a missing .pyc file (files/python_cache.h).
IN_HANDLER bool OpenMissingFile(SavedCall& call) {
  constexpr int kHarmless = O_CLOEXEC | O_DIRECTORY | O_NOCTTY | O_NONBLOCK;
  if (!Desk().may_search || (static_cast<int>(call.args[2]) & ~kHarmless) != 0) return false;
  volatile open_how how;
  how.flags = O_PATH;
  how.mode = 0;
  how.resolve = RESOLVE_NO_SYMLINKS;
  int64_t found = Gate(SYS_openat2, call.args[0], call.args[1], AddressOf(&how), sizeof how);
  how.resolve = RESOLVE_NO_XDEV;
  if (found == -ELOOP) found = Gate(SYS_openat2, call.args[0], call.args[1], AddressOf(&how), sizeof how);
  if (found >= 0) Gate(SYS_close, static_cast<uint64_t>(found));
  if (found != -ENOENT) return false;
  const volatile char* path = &At<char>(call.args[1]);
  if (path[0] != '/') return false;
  const char first = path[1];
  if (first == '/' || first == '.' || first == 'd' || first == 'e' || first == 'p' || first == 's') return false;
  for (; path[0] != '\0'; ++path) {
    if (path[0] == '.' && path[1] == '.') return false;
  }
  const bool may_be_bytecode = path[-1] == 'c' && path[-2] == 'y' && path[-3] == 'p';
  return !may_be_bytecode && Done(call, -ENOENT, Kind::kMade);
}

IN_HANDLER bool IsOpened(const volatile struct stat& status) {
  const volatile OpenedFile& opened = Desk().opened;
  return status.st_dev == opened.device && status.st_ino == opened.inode &&
         status.st_atim.tv_sec == opened.read.tv_sec && status.st_atim.tv_nsec == opened.read.tv_nsec &&
         status.st_ctim.tv_sec == opened.changed.tv_sec && status.st_ctim.tv_nsec == opened.changed.tv_nsec;
}

// Handles the stat of a path below /usr, where interpreters look for their modules. Index files there are replaced by
// copies, and their names all end in ".cache" (files/mount_plan.cc). The slow path rewrites the whole result, so it is
// safe to decline after the call.
IN_HANDLER bool StatInUsr(SavedCall& call) {
  if (!Desk().has_machines_usr) return false;
  const int64_t result = PassThrough(call);
  if (result != 0 && result != -ENOENT) return false;
  const volatile char* path = &At<char>(call.args[1]);
  if (path[0] != '/' || path[1] != 'u' || path[2] != 's' || path[3] != 'r' || path[4] != '/') return false;
  while (path[0] != '\0') ++path;
  const bool may_be_index = path[-1] == 'e' && path[-2] == 'h' && path[-3] == 'c';
  return !may_be_index && Done(call, result, Kind::kMade);
}

// May decline after the call, because the slow path rewrites the whole result.
IN_HANDLER bool Fstat(SavedCall& call) {
  const OpenedFile::Fstat way = Desk().opened.fstat;
  const bool has_path = call.nr_or_result == SYS_newfstatat;
  const uint64_t result = has_path ? call.args[2] : call.args[1];
  if (way == OpenedFile::Fstat::kStop || Now() >= Desk().turn_end) return false;
  if ((has_path && call.args[3] != AT_EMPTY_PATH) || PassThrough(call) != 0) return false;
  if ((has_path && call.args[1] != 0 && At<char>(call.args[1]) != '\0') || !IsOpened(At<struct stat>(result))) {
    return false;
  }
  if (way == OpenedFile::Fstat::kPass) return Done(call, 0, Kind::kMade);
  for (size_t at = 0; at < sizeof(struct stat); at += sizeof(uint64_t)) {
    At<uint64_t>(result + at) = At<uint64_t>(AddressOf(&Desk().opened.answer) + at);
  }
  return Done(call, 0, Kind::kAnswered);
}

// Handles the last call of a directory listing. With an empty buffer, getdents64 fails if an entry remains, and does
// not consume the entry.
IN_HANDLER bool EndListing(SavedCall& call) {
  if (!Desk().may_list || Gate(SYS_getdents64, call.args[0], call.args[1], 0) != 0) return false;
  return Done(call, 0, Kind::kMadeToExit);
}

IN_HANDLER bool MapCode(SavedCall& call) {
  const volatile OpenedFile& opened = Desk().opened;
  if (call.args[2] != (PROT_READ | PROT_EXEC) || (call.args[3] & (MAP_TYPE | MAP_ANONYMOUS)) != MAP_PRIVATE) {
    return false;
  }
  if ((call.args[3] & MAP_FIXED) == 0 && call.args[1] >= kLargeMappingBytes) return false;
  if (opened.code_length == 0 || call.args[1] != opened.code_length || call.args[5] != opened.code_offset) return false;
  return LookAt(call.args[4]) && IsOpened(Status()) && Done(call, PassThrough(call), Kind::kMade);
}

}  // namespace

bool PassesGate(uint64_t nr) {
  constexpr uint64_t kCalls[] = {SYS_close,       SYS_epoll_pwait, SYS_fstat,      SYS_futex,           SYS_getdents64,
                                 SYS_getpeername, SYS_mmap,        SYS_newfstatat, SYS_openat2,         SYS_ppoll,
                                 SYS_read,        SYS_readv,       SYS_sendto,     SYS_timerfd_settime, SYS_write,
                                 SYS_epoll_ctl,   SYS_getsockopt,  SYS_ioctl,      SYS_recvfrom,        SYS_recvmsg,
                                 SYS_setsockopt,  SYS_shutdown,    SYS_socket};
  return std::find(std::begin(kCalls), std::end(kCalls), nr) != std::end(kCalls);
}

// True if the call is done.
extern "C" [[gnu::used, gnu::section("gyre_handler"), gnu::visibility("hidden")]] bool gyre_handle_call(void* saved) {
  SavedCall& call = *static_cast<SavedCall*>(saved);
  const int64_t nr = call.nr_or_result;
  if (nr == SYS_futex && static_cast<int>(call.args[1]) != FUTEX_WAKE_PRIVATE) {
    LookAtWait(call);
    return false;
  }
  if (Desk().call_count >= CallDesk::kMaxCalls || Now() >= Desk().look_at) return false;
  if (nr == SYS_read) return Read(call);
  if (nr == SYS_readv) return ReadVector(call);
  if (nr == SYS_close) return Close(call);
  if (Desk().digested_left == 0 && Desk().others_wait) return false;
  if (nr == SYS_write) return Write(call);
  if (nr == SYS_epoll_pwait || nr == SYS_epoll_wait) return EpollWait(call);
  if (nr == SYS_ppoll || nr == SYS_poll) return Poll(call);
  if (nr == SYS_timerfd_settime) return SetTimer(call);
  if (nr == SYS_getdents64) return EndListing(call);
  if (nr == SYS_futex) return Wake(call);
  if (nr == SYS_openat) return OpenMissingFile(call);
  if (nr == SYS_mmap) return MapCode(call);
  if (nr != SYS_fstat && nr != SYS_newfstatat) return UseSocket(call);
  return nr == SYS_newfstatat && (call.args[3] & AT_EMPTY_PATH) == 0 ? StatInUsr(call) : Fstat(call);
}

}  // namespace gyre
