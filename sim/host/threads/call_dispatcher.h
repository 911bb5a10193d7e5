// Handles the system calls of the running thread: finds the handler in the call table, applies the handler's outcome,
// and ends the turn of a thread that makes many calls without blocking. The scheduler creates one object for each step,
// on the tracer thread.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "sim/host/calls/call_filter.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/threads/step_limits.h"
#include "sim/host/threads/turn.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/node_state.h"
#include "sim/nodes/start_step.h"

namespace gyre {

class CallDispatcher {
 public:
  CallDispatcher(NodeState& node, StepLimits& limits, const StartDelays& start_delays)
      : node_(node), limits_(limits), start_delays_(start_delays) {}

  // Handles a seccomp stop. Returns how the turn ended, or nullopt if the thread continues.
  std::optional<Turn> OnCall(Thread& thread);

  // Handles the stop after the kernel has executed a system call.
  void OnCallExit(Thread& thread);

  // Completes the thread's pending system call, if any, before the thread resumes. Returns false if it is held again.
  bool PrepareCall(Thread& thread);

  // Whether the last stop only served gyre, such as to drop its copies of file descriptors. Such a stop must not affect
  // scheduling. Clears the flag.
  bool TakeOnlyCloses() { return std::exchange(only_closes_, false); }

  // The calls of a turn are counted, including those that the in-process fast path handles without a stop.
  void ResetCallCount() { calls_of_turn_ = 0; }
  void CountFastPathCalls(Thread& thread, uint64_t calls) {
    calls_of_turn_ += calls;
    thread.work.calls += static_cast<uint32_t>(calls);
  }
  uint64_t CallsLeftInTurn() const;

 private:
  bool EndWait(Thread& thread);
  bool EndsAtGuard(Call& call);
  bool IsOnlyTraced(Thread& thread, const CallRow* row);
  bool HasMadeItsCalls();
  std::optional<Turn> DelayOrHandle(Call& call, const CallRow& row);
  std::optional<Turn> Apply(Thread& thread, const Outcome& outcome, const CallRow& row);
  FilterOptions Filter() const;
  bool StopsOnlyForWatch(const Call& call, const CallRow* row) const;
  bool SeesAll() const;

  NodeState& node_;
  StepLimits& limits_;
  const StartDelays& start_delays_;
  uint64_t calls_of_turn_ = 0;
  bool only_closes_ = false;
};

}  // namespace gyre
