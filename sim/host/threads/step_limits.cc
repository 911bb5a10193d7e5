#include "sim/host/threads/step_limits.h"

#include <algorithm>
#include <utility>

#include "sim/host/tracee/deadlines.h"
#include "sim/host/tracee/place.h"

namespace gyre {
namespace {

// Virtual nanoseconds between two checks of the output of a node that never blocks.
constexpr int64_t kOutputCheckInterval = 1'000'000;
// In multiples of the wall limit: the wall time within which a node must do this much work, in virtual time.
constexpr int64_t kLongestStall = 6;
constexpr int64_t kWorkOfProgress = 2;
// In virtual nanoseconds, as in the budget of work.
constexpr int64_t kWorkOfCall = 6'000;

}  // namespace

bool StepLimits::TimeIsUp() {
  if (node_.now() <= start_ || node_.now() < node_.clock.look_at) return false;
  node_.out.Drain();
  if (node_.out.has_line() || IsOverOutputLimit() || node_.now() >= node_.clock.until) return true;
  // Other runnable threads get their turn in the next step.
  if (!node_.run_queue.empty() || NextDeadline(node_) <= node_.now()) return true;
  patience_ = Patience(node_.config->step_wall_limit.ns());  // Virtual time advances, so only IsStalled applies.
  node_.clock.silent_until = node_.now();
  node_.clock.look_at = std::min(node_.clock.until, node_.now() + kOutputCheckInterval);
  node_.SetClockRate();
  return false;
}

bool StepLimits::IsWallTimeUp(pid_t process, pid_t thread) {
  const volatile int* interrupted = node_.config->interrupted;
  return patience_.IsOver(process, thread) || (interrupted != nullptr && *interrupted != 0 && patience_.IsTried());
}

void StepLimits::RestartWallLimit() {
  patience_ = Patience(node_.config->step_wall_limit.ns());
  counted_until_ = StepClockNow();
  node_.last_progress.wall_time = 0;
}

// A clock read or a poll between long computations advances virtual time, but the budget of work would take hours to
// run out. The rate of counted work tells such a node from a busy loop, which that budget ends deterministically.
bool StepLimits::IsStalled() {
  auto& last = node_.last_progress;
  const int64_t limit = node_.config->step_wall_limit.ns();
  const int64_t before = std::exchange(counted_until_, StepClockNow());
  last.wall_time += counted_until_ - before;
  const auto calls = static_cast<int64_t>(node_.digested_calls - last.digested_calls);
  if ((node_.now() - last.since + calls * kWorkOfCall) / kWorkOfProgress >= limit) {
    last = {node_.digested_calls, node_.now(), 0};
  }
  return last.wall_time / kLongestStall > limit;
}

bool StepLimits::IsGivenUp(const Thread& thread) {
  if (!watchdog_.TakeMoment() || !(IsWallTimeUp(thread.process->pid, thread.tid) || IsStalled())) return false;
  node_.stuck = ThreadText(thread);
  return true;
}

}  // namespace gyre
