// CallDesk: the state that gyre shares with the in-process fast path (calls/handled_calls.cc). It is in the program's
// clock page. gyre writes it while the program is stopped, and the fast path writes it while the program runs. The
// program could write anything there, so gyre validates what it reads.
#pragma once

#include <sys/stat.h>

#include <cstddef>
#include <cstdint>

namespace gyre {

// gyre chooses the address of a mapping of this size or more (calls/memory.cc).
inline constexpr uint32_t kLargeMappingBytes = 2 << 20;

// The address of the clock page in each program. Its first word is L. The 4096-byte page holds ClockPage, then
// CallDesk, and ends with the fast path's stack. All of gyre's mappings follow it, far above the heap of a
// position-independent executable. Sanitizers reserve most other addresses: ThreadSanitizer allows 0x5500'0000'0000 to
// 0x5680'0000'0000 on x86-64, and 0xaaaa'0000'0000 to 0xaaaf'0000'0000 on arm64 (tsan_platform.h).
#if defined(__aarch64__)
inline constexpr uint64_t kClockPageAddress = 0xaaae00000000;
#else
inline constexpr uint64_t kClockPageAddress = 0x560000000000;
#endif
inline constexpr size_t kClockLimitOffset = 16;  // of ClockPage::limit
inline constexpr size_t kDeskOffset = 128;
inline constexpr size_t kHandlerStackBytes = 1024;  // 256 for its entry; ../meson.build limits the rest
// Below the stack: two registers, at this offset plus the call's number, which is less than 256 (arm64/detour.cc).
inline constexpr size_t kSpillOffset = 4096 - kHandlerStackBytes - 256 - 16;
// The fast path's code. It begins with the gate: the only instruction whose system calls cause no ptrace stop.
inline constexpr uint64_t kHandlerAddress = kClockPageAddress + 0x10000;

// A system call that the fast path has made or emulated.
struct HandledCall {
  enum class Kind : uint8_t {
    kMade,        // as Pass()
    kMadeToExit,  // as PassToExit(), with nothing to do there
    kAnswered,    // as Return(0)
    kTimerSet,    // the same, and the timerfd `number` expires in `value` ns; 0: never
    kTimerSetAt,  // the same, at the time `value`
    kEmptyPoll,   // as YieldAndPass(), with one of the turn's free polls
    kWake,        // as Return(number), of the futex at `value`
    kClosed,      // does not count as a call of the run
  };
  uint16_t nr;
  Kind kind;
  bool may_ready;  // it may have made a file descriptor ready
  int32_t number;
  int64_t now;  // L after it
  uint64_t value;
};

// A futex wait that the fast path has inspected and then declined, so that gyre need not read the program's memory.
struct SeenFutexWait {
  bool has_value;    // the futex has the value that the call names
  timespec timeout;  // if the call has one; the kernel has found it valid
};

// The file or directory that the thread has just opened, and how gyre would handle the calls that usually follow.
struct OpenedFile {
  enum class Fstat : uint32_t { kStop, kPass, kAnswer };
  Fstat fstat;
  // These fields identify the file. Any change to the file updates one of the times.
  uint64_t device;
  uint64_t inode;
  timespec read;
  timespec changed;
  struct stat answer;
  // The range of the file that can be mapped as code without a scan. Empty if the length is 0.
  uint64_t code_offset;
  uint64_t code_length;
};

struct CallDesk {
  enum class State : uint32_t {
    kClosed,  // every call takes the slow path
    kOpen,
    kInside,  // a thread is in the fast path, and on its stack
  };
  static constexpr uint32_t kMaxCalls = 64;
  static constexpr uint32_t kMaxWaiters = 64;

  State state;
  uint64_t saved_flags;  // the CPU flags, saved while the fast path runs
  // The fast path's limits. Beyond any of them, gyre has to make a decision.
  uint32_t digested_left;  // calls until the thread yields, if other threads wait
  uint32_t empty_polls_left;
  bool others_wait;
  bool starts;       // a digested call changes what the next read of a clock costs
  bool has_network;  // another socket changes nothing for gyre, and no process id needs translation
  bool may_use_sockets;
  bool may_name_sockets;  // a send may have to give its socket a name first
  bool may_poll;
  bool may_wake;
  bool may_read_files;
  bool may_search;  // a recent open failed, so probing the next one is worthwhile
  bool may_list;
  bool has_machines_usr;    // stat below /usr returns the kernel's result unchanged
  bool stdin_is_first;      // file descriptor 0 is the node's stdin
  uint64_t streams[3];      // inodes of the node's stdin, stdout and stderr
  uint64_t kept;            // file descriptors that gyre has copies of: bit n for fd n
  uint64_t timers;          // the kept timerfds that can be set without changing the real timer
  int64_t tick;             // added to L by a poll that has a result
  int64_t empty_poll_cost;  // added to L by an empty poll
  int64_t look_at;          // L stays below it
  int64_t turn_end;         // no call is emulated from then on
  OpenedFile opened;
  SeenFutexWait futex_wait;
  struct stat status;  // scratch space, because the fast path's stack is small

  uint32_t waiter_count;
  uint64_t waiters[kMaxWaiters];  // futexes of the process, once for each thread that waits there

  uint32_t call_count;
  HandledCall calls[kMaxCalls];
};

static_assert(kDeskOffset + sizeof(CallDesk) <= kSpillOffset);

}  // namespace gyre
