#include "sim/host/threads/step_limits.h"

#include <algorithm>

#include "sim/host/tracee/deadlines.h"
#include "sim/host/tracee/place.h"

namespace gyre {
namespace {

// Virtual nanoseconds between two checks of the output of a node that never blocks.
constexpr int64_t kOutputCheckInterval = 1'000'000;

}  // namespace

bool StepLimits::TimeIsUp() {
  if (node_.now() <= start_ || node_.now() < node_.clock.look_at) return false;
  node_.out.Drain();
  if (node_.out.has_line() || IsOverOutputLimit() || node_.now() >= node_.clock.until) return true;
  // Other runnable threads get their turn in the next step.
  if (!node_.run_queue.empty() || NextDeadline(node_) <= node_.now()) return true;
  RestartWallLimit();  // Virtual time advances, so the node is not stuck.
  node_.clock.silent_until = node_.now();
  node_.clock.look_at = std::min(node_.clock.until, node_.now() + kOutputCheckInterval);
  node_.SetClockRate();
  return false;
}

bool StepLimits::IsWallTimeUp(pid_t process, pid_t thread) {
  const volatile int* interrupted = node_.config->interrupted;
  return patience_.IsOver(process, thread) || (interrupted != nullptr && *interrupted != 0 && patience_.IsTried());
}

bool StepLimits::IsGivenUp(const Thread& thread) {
  if (!watchdog_.TakeMoment() || !IsWallTimeUp(thread.process->pid, thread.tid)) return false;
  node_.stuck = ThreadText(thread);
  return true;
}

}  // namespace gyre
