// The limits that end a node's step while a thread can still run: virtual time, wall time and the size of the output.
// The scheduler creates one object for each step. Only the tracer thread uses it.
#pragma once

#include <sys/types.h>

#include <cstdint>

#include "sim/host/clock/step_clock.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

class StepLimits {
 public:
  StepLimits(NodeState& node, Watchdog& watchdog)
      : node_(node), watchdog_(watchdog), patience_(node.config->step_wall_limit.ns()), start_(node.now()) {}

  // Whether the step ends now. It ends at clock.until. From clock.look_at on, it also ends if the node has written a
  // line or another thread can run, because neither should have to wait until the running thread blocks.
  bool TimeIsUp();

  bool IsOverOutputLimit() const { return node_.out.bytes().size() > node_.spec->limits.output_bytes; }

  // Whether the step has used up its wall time. This and the next function are slow: call them only at watchdog ticks.
  bool IsOverWallLimit(pid_t process, pid_t thread) { return patience_.IsOver(process, thread); }
  // Like IsOverWallLimit, but also true soon after the user has interrupted gyre.
  bool IsWallTimeUp(pid_t process, pid_t thread);

  // Marks the node as stuck if the watchdog has ticked and the wall time is up. This catches steps in which no single
  // wait is long: threads make an endless series of short system calls, or are found ready repeatedly but never run.
  bool IsGivenUp(const Thread& thread);

  // Forgives the wall time so far.
  void RestartWallLimit();

 private:
  // Whether the node has done little but compute, for several times the wall limit and in any number of steps.
  bool IsStalled();

  NodeState& node_;
  Watchdog& watchdog_;
  Patience patience_;
  int64_t counted_until_ = StepClockNow();  // the wall time before this is in node_.last_progress
  const int64_t start_;                     // virtual time, in nanoseconds
};

}  // namespace gyre
