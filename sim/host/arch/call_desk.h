// CallDesk: what gyre and its handler inside a program tell each other (calls/handled_calls.cc). It lies in the
// program's clock page. Gyre writes it while the program stands, the handler while it runs; the program could write
// anything there, so gyre checks what it reads.
#pragma once

#include <sys/stat.h>

#include <cstddef>
#include <cstdint>

namespace gyre {

// In each program: the clock page, far from where the kernel puts anything when addresses are not randomized. Its first
// word is L. Behind ClockPage comes the desk, and the last of 4096 bytes are the handler's stack.
inline constexpr uint64_t kClockPageAddress = 0x600000000000;
inline constexpr size_t kClockLimitOffset = 16;  // of ClockPage::limit
inline constexpr size_t kDeskOffset = 128;
inline constexpr size_t kHandlerStackBytes = 1024;  // 256 for its entry; ../meson.build limits the rest
// Below the stack: two registers, at this offset plus the call's number, which is less than 256 (arm64/detour.cc).
inline constexpr size_t kSpillOffset = 4096 - kHandlerStackBytes - 256 - 16;
// The handler's code, which begins with the gate: the one instruction whose calls do not stop.
inline constexpr uint64_t kHandlerAddress = kClockPageAddress + 0x10000;

// A call that the handler has made or answered.
struct HandledCall {
  enum class Kind : uint8_t {
    kMade,       // as Pass()
    kMadeToExit, // as PassToExit(), with nothing to do there
    kAnswered,   // as Return(0)
    kTimerSet,   // the same, and the timerfd `number` expires in `value` ns; 0: never
    kTimerSetAt, // the same, at the time `value`
    kEmptyPoll,  // as YieldAndPass(), with one of the turn's free polls
    kWake,       // as Return(number), of the futex at `value`
    kClosed,     // no call of the run
  };
  uint16_t nr;
  Kind kind;
  bool may_ready;    // it may have made a descriptor ready
  int32_t number;
  int64_t now;       // L after it
  uint64_t value;
};

// A futex wait that the handler has looked at and then declined, so that gyre need not read the program's memory.
struct SeenFutexWait {
  bool has_value;    // the futex has the value that the call names
  timespec timeout;  // if the call has one; the kernel has found it valid
};

// The file or directory that the thread has just opened, and what gyre would do about the calls that usually follow.
struct OpenedFile {
  enum class Fstat : uint32_t { kStop, kPass, kAnswer };
  Fstat fstat;
  // The handler knows the file by these. Any change of it moves one of the times.
  uint64_t device;
  uint64_t inode;
  timespec read;
  timespec changed;
  struct stat answer;
  // The range of it that can be mapped as code without a search; none if the length is 0.
  uint64_t code_offset;
  uint64_t code_length;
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
  uint64_t saved_flags;  // the processor's, while the handler runs
  // Limits of the handler: beyond each of them gyre has something to decide.
  uint32_t digested_left;  // calls, until the thread gives way if others wait
  uint32_t empty_polls_left;
  bool others_wait;
  bool starts;             // a digested call changes what the next read of a clock costs
  bool may_use_sockets;
  bool may_name_sockets;   // a send may have to give its socket a name first
  bool may_poll;
  bool may_wake;
  bool may_read_files;
  bool may_search;         // an open has lately found nothing, so it pays to try the next one
  bool may_list;
  bool has_machines_usr;   // the status of what is below /usr is reported as the kernel has it
  bool stdin_is_first;     // descriptor 0 is the node's stdin
  uint64_t streams[3];     // inodes of the node's stdin, stdout and stderr
  uint64_t kept;           // descriptors that gyre has copies of: bit n for n
  uint64_t timers;         // of them, the timerfds that can be set without a change to the real one
  int64_t tick;            // what a poll with a result adds to L,
  int64_t empty_poll_cost; // and one without
  int64_t look_at;         // L stays below it
  int64_t turn_end;        // no call is answered from then on
  OpenedFile opened;
  SeenFutexWait futex_wait;
  struct stat status;      // for the handler's own use: its stack is small

  uint32_t waiter_count;
  uint64_t waiters[kMostWaiters];  // futexes of the process, once for each thread that waits there

  uint32_t call_count;
  HandledCall calls[kMostCalls];
};

static_assert(kDeskOffset + sizeof(CallDesk) <= kSpillOffset);

}  // namespace gyre
