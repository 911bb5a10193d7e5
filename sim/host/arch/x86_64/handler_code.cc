// The handler: code that is copied into programs, and runs there. It asks the kernel what gyre would ask at a stop,
// and does what gyre would do then (calls/io.cc, poll.cc, futex.cc, files.cc, stat.cc, memory.cc, closing.cc). In
// doubt it declines, before it has changed anything, and the call goes its usual way.
//
// All of it is one section that refers to nothing outside itself, and uses no vector registers. It touches the
// program's memory only where the kernel has just done so, none of its calls can wait, and none raises a signal.
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/openat2.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <cerrno>
#include <climits>
#include <cstddef>
#include <cstdint>

#include "sim/host/arch/call_desk.h"

// The entry, with a call in the registers and the address of its SYSCALL in rcx. It goes on there if the call is
// declined, else behind it with the result in rax. Only rcx and r11 change.
//
// Calls of other numbers leave before they look at the desk: they may never stop, and a loop around one must take the
// same steps whether the desk is open or not (threads/endless_loop.cc).
__asm__(R"(
    .pushsection gyre_handler, "ax", @progbits
    .globl gyre_handler_entry
gyre_handler_entry:
    mov %rax, %r11
    lahf
    seto %al
    movabs %rax, 0x600000000088     # saved_flags
    mov %r11, %rax
    .irp nr, 0, 1, 3, 5, 9, 202, 257, 262, 281
    cmp $\nr, %rax
    je 1f
    .endr
    jmp 2f
1:  movabs $0x600000000080, %r11    # the desk
    cmpl $1, (%r11)                 # open?
    jne 2f
    movl $2, (%r11)                 # inside
    mov %rsp, 0xf78(%r11)           # the last word of the page: the thread's stack may have no room
    lea 0xf78(%r11), %rsp
    push %rcx
    push %r9
    push %r8
    push %r10
    push %rdx
    push %rsi
    push %rdi
    push %rax
    mov %rsp, %rdi
    push %r11
    call gyre_handle_call
    pop %r11
    test %al, %al
    pop %rax
    pop %rdi
    pop %rsi
    pop %rdx
    pop %r10
    pop %r8
    pop %r9
    pop %rcx
    pop %rsp
    movl $1, (%r11)                 # open again
    jz 2f
    add $2, %rcx
2:  mov %rax, %r11
    movabs 0x600000000088, %rax
    add $127, %al                   # sets the overflow flag as it was
    sahf
    mov %r11, %rax
    mov $0, %r11d
    jmp *%rcx
    .popsection
)");

namespace gyre {
namespace {

static_assert(kClockPageAddress + kDeskOffset == 0x600000000080 && kDeskOffset + 0xf78 == 4096 - 8);
static_assert(offsetof(CallDesk, saved_flags) == 8);
static_assert(static_cast<int>(CallDesk::State::kOpen) == 1 && static_cast<int>(CallDesk::State::kInside) == 2);
static_assert(SYS_read == 0 && SYS_write == 1 && SYS_close == 3 && SYS_fstat == 5 && SYS_mmap == 9 &&
              SYS_futex == 202 && SYS_openat == 257 && SYS_newfstatat == 262 && SYS_epoll_pwait == 281);

#define IN_HANDLER [[gnu::always_inline]] inline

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
IN_HANDLER volatile int64_t& Now() { return At<int64_t>(kClockPageAddress); }

// A call at the gate.
IN_HANDLER int64_t Gate(int64_t nr, uint64_t first, uint64_t second = 0, uint64_t third = 0, uint64_t fourth = 0,
                        uint64_t fifth = 0, uint64_t sixth = 0) {
  register uint64_t r10 __asm__("r10") = fourth;
  register uint64_t r8 __asm__("r8") = fifth;
  register uint64_t r9 __asm__("r9") = sixth;
  __asm__ volatile("movabs %[gate], %%r11; call *%%r11"
                   : "+a"(nr)
                   : "D"(first), "S"(second), "d"(third), "r"(r10), "r"(r8), "r"(r9), [gate] "i"(kHandlerAddress)
                   : "rcx", "r11", "cc", "memory");
  return nr;
}

IN_HANDLER int64_t AsItIs(const SavedCall& call) {
  return Gate(call.nr_or_result, call.args[0], call.args[1], call.args[2], call.args[3], call.args[4], call.args[5]);
}

// The events of the descriptor; POLLNVAL on errors. By ppoll, which the kernel simply repeats if gyre has
// interrupted the thread.
IN_HANDLER int EventsOf(uint64_t fd, short events) {
  volatile pollfd entry;
  entry.fd = static_cast<int>(fd);
  entry.events = events;
  entry.revents = 0;
  volatile timespec at_once;
  at_once.tv_sec = 0;
  at_once.tv_nsec = 0;
  if (static_cast<int>(fd) < 0 || Gate(SYS_ppoll, AddressOf(&entry), 1, AddressOf(&at_once)) < 0) return POLLNVAL;
  return entry.revents;
}

IN_HANDLER bool IsNonBlocking(uint64_t fd) {
  const int64_t flags = Gate(SYS_fcntl, fd, F_GETFL);
  return flags >= 0 && (flags & O_NONBLOCK) != 0;
}

// Notes the call for gyre, and gives it its result.
IN_HANDLER bool Done(SavedCall& call, int64_t result, Kind kind, bool may_ready = false) {
  const uint32_t count = Desk().call_count;
  volatile HandledCall& note = Desk().calls[count];
  note.nr = static_cast<uint16_t>(call.nr_or_result);
  note.kind = kind;
  note.may_ready = may_ready;
  note.woken = static_cast<int32_t>(result);
  note.now = Now();
  note.address = call.args[0];
  Desk().call_count = count + 1;
  if (may_ready || (kind == Kind::kWake && result > 0)) Desk().others_wait = true;
  if (call.nr_or_result != SYS_read && call.nr_or_result != SYS_close) {
    if (Desk().digested_left > 0) Desk().digested_left = Desk().digested_left - 1;
    // The next read of a clock stops, and gyre knows its price.
    if (Desk().starts) At<int64_t>(kClockPageAddress + kClockLimitOffset) = INT64_MIN;
  }
  call.nr_or_result = result;
  return true;
}

IN_HANDLER bool MayPollInVain() {
  return Desk().empty_polls_left > 0 && Now() + Desk().empty_poll_cost < Desk().look_at;
}

IN_HANDLER bool DoneInVain(SavedCall& call, int64_t result, bool may_ready = false) {
  Desk().empty_polls_left = Desk().empty_polls_left - 1;
  Now() = Now() + Desk().empty_poll_cost;
  return Done(call, result, Kind::kEmptyPoll, may_ready);
}

// Whether the call moves some bytes, and they are not those of the node's stdin, stdout or stderr. Fills `status`.
IN_HANDLER bool IsPlainTransfer(const SavedCall& call, volatile struct stat* status) {
  if (call.args[2] - 1 >= INT32_MAX || Gate(SYS_fstat, call.args[0], AddressOf(status)) != 0) return false;
  const uint64_t inode = status->st_ino;
  return !S_ISFIFO(status->st_mode) ||
         (inode != Desk().streams[0] && inode != Desk().streams[1] && inode != Desk().streams[2]);
}

IN_HANDLER bool Read(SavedCall& call) {
  const uint64_t fd = call.args[0];
  volatile struct stat status;
  if ((static_cast<int>(fd) == 0 && Desk().stdin_is_first) || !IsPlainTransfer(call, &status)) return false;
  // The kernel's own regular files whose reads wait, such as /proc/kmsg, have no size.
  if (S_ISREG(status.st_mode)) {
    return status.st_size > 0 && Desk().may_read_files && Done(call, AsItIs(call), Kind::kMade);
  }
  const bool is_pipe = S_ISFIFO(status.st_mode);
  if (!is_pipe && !(S_ISSOCK(status.st_mode) && Desk().may_use_sockets && IsNonBlocking(fd))) return false;
  const int events = EventsOf(fd, POLLIN);
  if ((events & POLLNVAL) != 0) return false;
  if (events != 0) return Done(call, AsItIs(call), Kind::kMade, is_pipe);
  return MayPollInVain() && (!is_pipe || IsNonBlocking(fd)) && DoneInVain(call, AsItIs(call), is_pipe);
}

// Such a socket has a name.
IN_HANDLER bool HasInternetPeer(uint64_t fd) {
  volatile sa_family_t family = AF_UNSPEC;
  volatile socklen_t size = sizeof family;
  return Gate(SYS_getpeername, fd, AddressOf(&family), AddressOf(&size)) == 0 &&
         (family == AF_INET || family == AF_INET6);
}

IN_HANDLER bool Write(SavedCall& call) {
  const uint64_t fd = call.args[0];
  volatile struct stat status;
  if (static_cast<int>(fd) <= 2 || !Desk().may_use_sockets || !IsPlainTransfer(call, &status)) return false;
  // A pipe with room takes so much at once. One without a reader shows an error.
  if (S_ISFIFO(status.st_mode)) {
    return call.args[2] <= PIPE_BUF && EventsOf(fd, POLLOUT) == POLLOUT && Done(call, AsItIs(call), Kind::kMade, true);
  }
  if (!S_ISSOCK(status.st_mode) || !IsNonBlocking(fd)) return false;
  if ((Desk().may_name_sockets && !HasInternetPeer(fd)) || (EventsOf(fd, POLLOUT) & POLLNVAL) != 0) return false;
  const int64_t result = Gate(SYS_sendto, fd, call.args[1], call.args[2], MSG_DONTWAIT | MSG_NOSIGNAL);
  // A broken connection stays so, and the usual way raises SIGPIPE.
  return result != -EPIPE && Done(call, result, Kind::kMade, true);
}

IN_HANDLER bool EpollWait(SavedCall& call) {
  if (!Desk().may_use_epoll || static_cast<int>(call.args[2]) <= 0 || call.args[4] != 0) return false;
  if (static_cast<int>(call.args[3]) != 0 || Now() + Desk().tick >= Desk().look_at) return false;
  const int events = EventsOf(call.args[0], POLLIN);
  if ((events & POLLNVAL) != 0) return false;
  if (events == 0) return MayPollInVain() && DoneInVain(call, AsItIs(call));
  Now() = Now() + Desk().tick;
  return Done(call, AsItIs(call), Kind::kMade);
}

// Only counts: who is woken is gyre's to say at the next stop, before any of them could have run.
IN_HANDLER bool Wake(SavedCall& call) {
  if (!Desk().may_wake || static_cast<int>(call.args[1]) != FUTEX_WAKE_PRIVATE || Now() >= Desk().turn_end) {
    return false;
  }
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
  return fd > 2 && fd < 64 && (Desk().kept >> fd & 1) == 0 && Done(call, AsItIs(call), Kind::kClosed);
}

// Answers the open of a file that is not there, as runtimes make one in each folder of a search path. What gyre makes
// up lies below /dev, /etc, /proc and /sys; another path leads there only by a link to another file system.
IN_HANDLER bool OpenInVain(SavedCall& call) {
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
  return Done(call, -ENOENT, Kind::kMade);
}

IN_HANDLER bool IsOpened(const volatile struct stat& status) {
  const volatile OpenedFile& opened = Desk().opened;
  return status.st_dev == opened.device && status.st_ino == opened.inode &&
         status.st_atim.tv_sec == opened.read.tv_sec && status.st_atim.tv_nsec == opened.read.tv_nsec &&
         status.st_ctim.tv_sec == opened.changed.tv_sec && status.st_ctim.tv_nsec == opened.changed.tv_nsec;
}

// The usual way writes the whole result again, so it does no harm to decline after the call.
IN_HANDLER bool Fstat(SavedCall& call) {
  const OpenedFile::Fstat way = Desk().opened.fstat;
  const bool has_path = call.nr_or_result == SYS_newfstatat;
  const uint64_t result = has_path ? call.args[2] : call.args[1];
  if (way == OpenedFile::Fstat::kStop || Now() >= Desk().turn_end) return false;
  if ((has_path && call.args[3] != AT_EMPTY_PATH) || AsItIs(call) != 0) return false;
  if ((has_path && call.args[1] != 0 && At<char>(call.args[1]) != '\0') || !IsOpened(At<struct stat>(result))) {
    return false;
  }
  if (way == OpenedFile::Fstat::kPass) return Done(call, 0, Kind::kMade);
  for (size_t at = 0; at < sizeof(struct stat); at += sizeof(uint64_t)) {
    At<uint64_t>(result + at) = At<uint64_t>(AddressOf(&Desk().opened.answer) + at);
  }
  return Done(call, 0, Kind::kAnswered);
}

IN_HANDLER bool MapCode(SavedCall& call) {
  const volatile OpenedFile& opened = Desk().opened;
  if (call.args[2] != (PROT_READ | PROT_EXEC) || (call.args[3] & (MAP_TYPE | MAP_ANONYMOUS)) != MAP_PRIVATE) {
    return false;
  }
  if (opened.code_length == 0 || call.args[1] != opened.code_length || call.args[5] != opened.code_offset) return false;
  volatile struct stat status;
  return Gate(SYS_fstat, call.args[4], AddressOf(&status)) == 0 && IsOpened(status) &&
         Done(call, AsItIs(call), Kind::kMade);
}

}  // namespace

// True if the call is done.
extern "C" [[gnu::used, gnu::section("gyre_handler"), gnu::visibility("hidden")]] bool gyre_handle_call(void* saved) {
  SavedCall& call = *static_cast<SavedCall*>(saved);
  const int64_t nr = call.nr_or_result;
  if (Desk().call_count >= CallDesk::kMostCalls || Now() >= Desk().look_at) return false;
  if (nr == SYS_read) return Read(call);
  if (nr == SYS_close) return Close(call);
  if (Desk().digested_left == 0 && Desk().others_wait) return false;
  if (nr == SYS_write) return Write(call);
  if (nr == SYS_epoll_pwait) return EpollWait(call);
  if (nr == SYS_futex) return Wake(call);
  if (nr == SYS_openat) return OpenInVain(call);
  if (nr == SYS_mmap) return MapCode(call);
  return Fstat(call);
}

}  // namespace gyre
