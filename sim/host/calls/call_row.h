// A row of the table of system calls: how a call is treated by the seccomp filter and the supervisor, and why. Each
// family of calls has its rows beside its handlers; the others are in call_table.cc.
#pragma once

#include <cstdint>

#include "absl/types/span.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/tracee/call.h"

namespace gyre {

using CallHandler = Outcome (*)(Call&);

// How a call is treated by the seccomp filter and the supervisor.
enum class CallRule : uint8_t {
  kAllow,   // never stops: cannot block, reveals nothing of the outside
  kTrap,    // always stops and is handled
  kTrapArg, // stops only if argument `arg` passes `test`
  kRefuse,  // fails with `error` without a stop
};
// Who needs an allowed call to stop and be handled. For all others it costs nothing.
enum class StopsFor : uint8_t {
  kNobody,
  kVirtualPids,   // ids, where there is no pid namespace
  kFileChanges,   // faults that strike at changes and syncs of files
  kFileReads,     // faults that strike at reads of files
  kCopies,        // our copies of descriptors, which go before the node's own
  kCommands,      // a user's command, whose ids are not root's, and a container
  kPublishedPorts,  // a program on the host that reaches containers on localhost
};
enum class ArgTest : uint8_t { kNone, kEqual, kAtMost, kAbove, kHasBits };

// The numbers of calls are below it, but for those that this architecture does not have (arch/call_numbers.h).
constexpr int kCallLimit = 512;

struct CallRow {
  int nr;
  const char* name;
  CallRule rule;
  CallHandler handler;   // of kTrap and kTrapArg
  int error;             // of kRefuse
  uint8_t arg;           // of kTrapArg
  ArgTest test;
  uint32_t operand;
  bool digested;         // its result belongs to the call digest
  const char* reason;
  StopsFor stops_for = StopsFor::kNobody;  // of kAllow
};

inline Outcome PassAsIs(Call&) { return Pass(); }

constexpr CallRow Allow(int nr, const char* name, const char* reason) {
  return {nr, name, CallRule::kAllow, nullptr, 0, 0, ArgTest::kNone, 0, false, reason};
}

constexpr CallRow Trap(int nr, const char* name, CallHandler handler, const char* reason) {
  return {nr, name, CallRule::kTrap, handler, 0, 0, ArgTest::kNone, 0, true, reason};
}

// Handled, but no part of the call digest: clock reads and what the fast path may leave out.
constexpr CallRow TrapUndigested(int nr, const char* name, CallHandler handler, const char* reason) {
  return {nr, name, CallRule::kTrap, handler, 0, 0, ArgTest::kNone, 0, false, reason};
}

constexpr CallRow TrapIf(int nr, const char* name, uint8_t arg, ArgTest test, uint32_t operand, CallHandler handler,
                         const char* reason) {
  return {nr, name, CallRule::kTrapArg, handler, 0, arg, test, operand, true, reason};
}

constexpr CallRow Undigested(CallRow row) {
  row.digested = false;
  return row;
}

// Allowed, and handled where ids are virtual (virtual_pids.h). No part of the call digest: both cases are alike.

constexpr CallRow TakesPids(int nr, const char* name, CallHandler handler) {
  return {nr,  name,  CallRule::kAllow,      handler,                0, 0, ArgTest::kNone,
          0,   false, "ids within the node", StopsFor::kVirtualPids};
}

constexpr CallRow TakesPidsIf(int nr, const char* name, uint8_t arg, uint32_t operand, CallHandler handler) {
  return {nr,      name,  CallRule::kAllow,      handler,                0, arg, ArgTest::kEqual,
          operand, false, "ids within the node", StopsFor::kVirtualPids};
}

// Allowed, and handled where faults strike it (disk.h). No part of the call digest either.

constexpr CallRow Strikes(int nr, const char* name, CallHandler handler, StopsFor stops_for) {
  return {nr, name,  CallRule::kAllow,               handler,  0, 0, ArgTest::kNone,
          0,  false, "files that only the node has", stops_for};
}

constexpr CallRow StrikesIf(int nr, const char* name, uint8_t arg, uint32_t bits, CallHandler handler,
                            StopsFor stops_for) {
  return {nr,   name,  CallRule::kAllow,               handler,  0, arg, ArgTest::kHasBits,
          bits, false, "files that only the node has", stops_for};
}

constexpr CallRow Refuse(int nr, const char* name, int error, const char* reason) {
  return {nr, name, CallRule::kRefuse, nullptr, error, 0, ArgTest::kNone, 0, false, reason};
}

// Reasons that several families give.
inline constexpr char kMayBlock[] = "may block: held until it cannot";

#define TRAP(name, handler, reason) Trap(SYS_##name, #name, handler, reason)
#define UNDIGESTED(name, handler, reason) TrapUndigested(SYS_##name, #name, handler, reason)
#define FAULTS(name, handler, stops_for) Strikes(SYS_##name, #name, handler, stops_for)
#define PIDS(name) TakesPids(SYS_##name, #name, PassAsIs)

// The rows of each family; call_table.cc puts them together.
absl::Span<const CallRow> AioCalls();
absl::Span<const CallRow> ClosingCalls();
absl::Span<const CallRow> DiskCalls();
absl::Span<const CallRow> FilesCalls();
absl::Span<const CallRow> FutexCalls();
absl::Span<const CallRow> InodeChangeCalls();
absl::Span<const CallRow> InotifyCalls();
absl::Span<const CallRow> IoCalls();
absl::Span<const CallRow> ListingCalls();
absl::Span<const CallRow> LockCalls();
absl::Span<const CallRow> MemoryCalls();
absl::Span<const CallRow> OwnersCalls();
absl::Span<const CallRow> PidTranslationCalls();
absl::Span<const CallRow> PollCalls();
absl::Span<const CallRow> ProcessCalls();
absl::Span<const CallRow> ProcessorCalls();
absl::Span<const CallRow> ResourceLimitCalls();
absl::Span<const CallRow> SignalCalls();
absl::Span<const CallRow> SocketCalls();
absl::Span<const CallRow> SockoptCalls();
absl::Span<const CallRow> StatCalls();
absl::Span<const CallRow> StreamsCalls();
absl::Span<const CallRow> TimeCalls();
absl::Span<const CallRow> TimerCalls();
absl::Span<const CallRow> TransferCalls();

}  // namespace gyre
