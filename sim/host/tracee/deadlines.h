// When something in a node is due: deadlines of held threads and of timers, in L.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// The earliest deadline of all, kNever for none; and the instant at which the next is due: its lead before it (Arming).
int64_t NextDeadline(const NodeState& node);
// The current time if there is none.
int64_t LastDeadlineBefore(const NodeState& node, int64_t limit);
int64_t NextWake(const NodeState& node);
// The earliest deadline of a timer that sends a signal, which comes to a thread that only reads the clock, too.
int64_t NextSignal(const NodeState& node);
// L moves to `instant`, if that is later.
void PassIdleTime(NodeState& node, int64_t instant);
// Sets the real-time clock to what it shows at L = 0. What waits for an instant of it is due when it shows that.
void SetRealTime(NodeState& node, int64_t at_zero);
// L at a step that begins at `instant`: the latest of the deadlines that are due then, if any.
int64_t LatestDue(const NodeState& node, int64_t instant);

}  // namespace gyre
