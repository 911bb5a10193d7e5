// The handler: code that is copied into programs of Go's, and runs there. It asks the kernel what gyre would ask at a
// stop, and does what gyre would do then (calls/io.cc, poll.cc, futex.cc). In doubt it declines, before it has changed
// anything, and the call goes its usual way.
//
// All of it is one section that refers to nothing outside itself, and uses no vector registers. It never reads the
// program's memory, none of its calls can wait, and none raises a signal.
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstdint>

#include "sim/host/arch/call_desk.h"

// The entry, with a call in the registers and the address of its SYSCALL in rcx. It goes on there if the call is
// declined, else behind it with the result in rax. Only rcx, r11 and the flags change.
__asm__(R"(
    .pushsection gyre_handler, "ax", @progbits
    .globl gyre_handler_entry
gyre_handler_entry:
    movabs $0x600000000080, %r11    # the desk
    cmpl $1, (%r11)                 # open?
    jne 1f
    movl $2, (%r11)                 # inside
    mov %rsp, 0xf78(%r11)           # the last word of the page: a goroutine's stack may have no room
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
    jz 1f
    add $2, %rcx
1:  xor %r11d, %r11d                # the same flags on each way
    jmp *%rcx
    .popsection
)");

namespace gyre {
namespace {

static_assert(kClockPageAddress + kDeskOffset == 0x600000000080 && kDeskOffset + 0xf78 == 4096 - 8);
static_assert(static_cast<int>(CallDesk::State::kOpen) == 1 && static_cast<int>(CallDesk::State::kInside) == 2);

#define IN_HANDLER [[gnu::always_inline]] inline

// As the entry has pushed them.
struct SavedCall {
  int64_t nr_or_result;
  uint64_t args[6];
};

// NOLINTBEGIN(performance-no-int-to-ptr): the page has this address in each program
IN_HANDLER volatile CallDesk& Desk() { return *reinterpret_cast<volatile CallDesk*>(kClockPageAddress + kDeskOffset); }
IN_HANDLER volatile int64_t& Now() { return *reinterpret_cast<volatile int64_t*>(kClockPageAddress); }
// NOLINTEND(performance-no-int-to-ptr)

// A call at the gate. Its fifth and sixth arguments are 0.
IN_HANDLER int64_t Gate(int64_t nr, uint64_t first, uint64_t second, uint64_t third, uint64_t fourth) {
  __asm__ volatile("mov %[fourth], %%r10; xor %%r8d, %%r8d; xor %%r9d, %%r9d; call *%[gate]"
                   : "+a"(nr)
                   : "D"(first), "S"(second), "d"(third), [fourth] "r"(fourth), [gate] "r"(kHandlerAddress)
                   : "rcx", "r8", "r9", "r10", "r11", "cc", "memory");
  return nr;
}

IN_HANDLER uint64_t AddressOf(volatile void* object) { return reinterpret_cast<uint64_t>(object); }

enum class Readiness : uint8_t { kUnknown, kNotReady, kReady };

// By ppoll, which the kernel simply repeats if gyre has interrupted the thread.
IN_HANDLER Readiness ReadinessOf(uint64_t fd, short events) {
  volatile pollfd entry;
  entry.fd = static_cast<int>(fd);
  entry.events = events;
  entry.revents = 0;
  volatile timespec at_once;
  at_once.tv_sec = 0;
  at_once.tv_nsec = 0;
  if (Gate(SYS_ppoll, AddressOf(&entry), 1, AddressOf(&at_once), 0) < 0) return Readiness::kUnknown;
  if (static_cast<int>(fd) < 0 || (entry.revents & POLLNVAL) != 0) return Readiness::kUnknown;
  return entry.revents != 0 ? Readiness::kReady : Readiness::kNotReady;
}

IN_HANDLER void Note(int64_t nr, HandledCall::Kind kind, uint64_t address = 0, int64_t woken = 0) {
  const uint32_t count = Desk().call_count;
  volatile HandledCall& call = Desk().calls[count];
  call.nr = static_cast<uint32_t>(nr);
  call.kind = kind;
  call.now = Now();
  call.address = address;
  call.woken = woken;
  Desk().call_count = count + 1;
  if (nr != SYS_read) Desk().digested_left = Desk().digested_left - 1;
}

IN_HANDLER bool MayPollInVain() {
  return Desk().empty_polls_left > 0 && Now() + Desk().empty_poll_cost < Desk().look_at;
}

IN_HANDLER void NoteEmptyPoll(int64_t nr) {
  Desk().empty_polls_left = Desk().empty_polls_left - 1;
  Now() = Now() + Desk().empty_poll_cost;
  Note(nr, HandledCall::Kind::kEmptyPoll);
}

// Whether read and write are what recv and send with MSG_DONTWAIT do, if the descriptor is a socket.
IN_HANDLER bool IsPlainTransfer(const SavedCall& call) {
  if (Desk().may_use_sockets == 0 || static_cast<int>(call.args[0]) <= 2 || call.args[2] - 1 >= INT32_MAX) return false;
  const int64_t flags = Gate(SYS_fcntl, call.args[0], F_GETFL, 0, 0);
  return flags >= 0 && (flags & O_NONBLOCK) != 0;
}

IN_HANDLER bool Read(SavedCall& call) {
  if (!IsPlainTransfer(call)) return false;
  const Readiness readiness = ReadinessOf(call.args[0], POLLIN);
  if (readiness == Readiness::kUnknown || (readiness == Readiness::kNotReady && !MayPollInVain())) return false;
  const int64_t result = Gate(SYS_recvfrom, call.args[0], call.args[1], call.args[2], MSG_DONTWAIT);
  if (result == -ENOTSOCK) return false;
  if (readiness == Readiness::kReady) {
    Note(SYS_read, HandledCall::Kind::kMade);
  } else {
    NoteEmptyPoll(SYS_read);
  }
  call.nr_or_result = result;
  return true;
}

// Such a socket has a name.
IN_HANDLER bool HasInternetPeer(uint64_t fd) {
  volatile sa_family_t family = AF_UNSPEC;
  volatile socklen_t size = sizeof family;
  return Gate(SYS_getpeername, fd, AddressOf(&family), AddressOf(&size), 0) == 0 &&
         (family == AF_INET || family == AF_INET6);
}

IN_HANDLER bool Write(SavedCall& call) {
  if (!IsPlainTransfer(call) || (Desk().may_name_sockets != 0 && !HasInternetPeer(call.args[0]))) return false;
  if (ReadinessOf(call.args[0], POLLOUT) == Readiness::kUnknown) return false;
  const int64_t result = Gate(SYS_sendto, call.args[0], call.args[1], call.args[2], MSG_DONTWAIT | MSG_NOSIGNAL);
  // A broken connection stays so, and the usual way raises SIGPIPE.
  if (result == -ENOTSOCK || result == -EPIPE) return false;
  Note(SYS_write, HandledCall::Kind::kMade);
  call.nr_or_result = result;
  return true;
}

IN_HANDLER bool EpollWait(SavedCall& call) {
  if (Desk().may_use_epoll == 0 || static_cast<int>(call.args[2]) <= 0 || call.args[4] != 0) return false;
  if (static_cast<int>(call.args[3]) != 0 || Now() + Desk().tick >= Desk().look_at) return false;
  const Readiness readiness = ReadinessOf(call.args[0], POLLIN);
  if (readiness == Readiness::kUnknown || (readiness == Readiness::kNotReady && !MayPollInVain())) return false;
  call.nr_or_result = Gate(SYS_epoll_pwait, call.args[0], call.args[1], call.args[2], 0);
  if (readiness == Readiness::kReady) {
    Now() = Now() + Desk().tick;
    Note(SYS_epoll_pwait, HandledCall::Kind::kMade);
  } else {
    NoteEmptyPoll(SYS_epoll_pwait);
  }
  return true;
}

// Only counts: who is woken is gyre's to say at the next stop, before any of them could have run.
IN_HANDLER bool Wake(SavedCall& call) {
  if (Desk().may_wake == 0 || call.args[1] != FUTEX_WAKE_PRIVATE || Now() >= Desk().turn_end) return false;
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
  Note(SYS_futex, HandledCall::Kind::kWake, call.args[0], woken);
  call.nr_or_result = woken;
  return true;
}

}  // namespace

// True if the call is done.
extern "C" [[gnu::used, gnu::section("gyre_handler"), gnu::visibility("hidden")]] bool gyre_handle_call(void* saved) {
  SavedCall& call = *static_cast<SavedCall*>(saved);
  const int64_t nr = call.nr_or_result;
  if (Desk().call_count >= CallDesk::kMostCalls || Now() >= Desk().look_at) return false;
  if (nr == SYS_read) return Read(call);
  if (Desk().digested_left == 0) return false;
  if (nr == SYS_write) return Write(call);
  if (nr == SYS_epoll_pwait) return EpollWait(call);
  return nr == SYS_futex && Wake(call);
}

}  // namespace gyre
