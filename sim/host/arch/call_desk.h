// CallDesk: what gyre and its handler inside a program tell each other (calls/handled_calls.cc). It lies in the
// program's clock page. Gyre writes it while the program stands, the handler while it runs; the program could write
// anything there, so gyre checks what it reads.
#pragma once

#include <cstddef>
#include <cstdint>

namespace gyre {

// In each program: the clock page, far from where the kernel puts anything when addresses are not randomized. Its first
// word is L. Behind ClockPage comes the desk, and the rest of 4096 bytes is the handler's stack.
inline constexpr uint64_t kClockPageAddress = 0x600000000000;
inline constexpr size_t kDeskOffset = 128;
inline constexpr size_t kHandlerStackBytes = 1024;
// The handler's code, which begins with the gate: the one instruction whose calls do not stop.
inline constexpr uint64_t kHandlerAddress = kClockPageAddress + 0x10000;

// A call that the handler has made or answered.
struct HandledCall {
  enum class Kind : uint32_t {
    kMade,       // as Pass()
    kEmptyPoll,  // as YieldAndPass(), with one of the turn's free polls
    kWake,       // as Return(woken)
  };
  uint32_t nr;
  Kind kind;
  int64_t now;       // L after it
  uint64_t address;  // of the futex
  int64_t woken;
};

struct CallDesk {
  enum class State : uint32_t {
    kClosed,  // each call goes its usual way
    kOpen,
    kInside,  // a thread is in the handler, and on its stack
  };
  static constexpr uint32_t kMostCalls = 64;
  static constexpr uint32_t kMostWaiters = 64;

  State state;
  // Limits of the handler: beyond each of them gyre has something to decide.
  uint32_t digested_left;    // calls, until the thread may have to give way
  uint32_t empty_polls_left;
  uint32_t may_use_sockets;
  uint32_t may_name_sockets;  // a send may have to give its socket a name first
  uint32_t may_use_epoll;
  uint32_t may_wake;
  int64_t tick;              // what a poll with a result adds to L,
  int64_t empty_poll_cost;   // and one without
  int64_t look_at;           // L stays below it
  int64_t turn_end;          // no call is answered from then on

  uint32_t waiter_count;
  uint64_t waiters[kMostWaiters];  // futexes of the process, once for each thread that waits there

  uint32_t call_count;
  HandledCall calls[kMostCalls];
};

static_assert(kDeskOffset + sizeof(CallDesk) + kHandlerStackBytes <= 4096);

}  // namespace gyre
