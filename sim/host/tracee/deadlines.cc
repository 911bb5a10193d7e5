#include "sim/host/tracee/deadlines.h"

#include <algorithm>

#include "sim/host/clock/virtual_clock.h"

namespace gyre {
namespace {

// All deadlines that are set and come by themselves, with their armings.
template <typename Visit>
void ForEachDeadline(const NodeState& node, const Visit& visit) {
  for (const auto& thread : node.threads) {
    if (thread->lateness.until != kNever) visit(thread->lateness.until, thread->lateness.armed);
    if (thread->state != ThreadState::kHeld || thread->wait->deadline == kNever) continue;
    visit(thread->wait->deadline, thread->wait->armed);
  }
  for (const SignalTimer& timer : node.signal_timers) {
    if (timer.deadline != kNever) visit(timer.deadline, timer.armed);
  }
  for (const DescriptorTimer& timer : node.descriptor_timers) {
    if (timer.deadline != kNever) visit(timer.deadline, timer.armed);
  }
}

}  // namespace

int64_t NextDeadline(const NodeState& node) {
  int64_t next = kNever;
  ForEachDeadline(node, [&](int64_t deadline, const Arming&) { next = std::min(next, deadline); });
  return next;
}

int64_t LastDeadlineBefore(const NodeState& node, int64_t limit) {
  int64_t last = node.now();
  ForEachDeadline(node, [&](int64_t deadline, const Arming&) {
    if (deadline < limit) last = std::max(last, deadline);
  });
  return last;
}

int64_t NextWake(const NodeState& node) {
  int64_t next = kNever;
  ForEachDeadline(node, [&](int64_t deadline, const Arming& armed) { next = std::min(next, deadline - armed.lead); });
  return next;
}

int64_t NextSignal(const NodeState& node) {
  int64_t next = kNever;
  for (const SignalTimer& timer : node.signal_timers) next = std::min(next, timer.deadline);
  return next;
}

void PassIdleTime(NodeState& node, int64_t instant) { node.clock.page->now = std::max(instant, node.now()); }

void SetRealTime(NodeState& node, int64_t at_zero) {
  const int64_t forward = at_zero - node.clock.page->realtime;
  if (forward == 0) return;
  node.clock.page->realtime = at_zero;
  const auto move = [&](auto& wait) {
    if (wait.of_real_time && wait.deadline != kNever) wait.deadline -= forward;
  };
  for (const auto& thread : node.threads) {
    if (thread->wait != nullptr) move(*thread->wait);
  }
  for (SignalTimer& timer : node.signal_timers) move(timer);
  for (DescriptorTimer& timer : node.descriptor_timers) {
    move(timer);
    if (timer.cancels) timer.cancelled = timer.unshown = true;
  }
  node.SetClockRate();
}

int64_t LatestDue(const NodeState& node, int64_t instant) {
  int64_t latest = instant;
  ForEachDeadline(node, [&](int64_t deadline, const Arming& armed) {
    if (deadline - armed.lead <= instant) latest = std::max(latest, deadline);
  });
  return latest;
}

}  // namespace gyre
