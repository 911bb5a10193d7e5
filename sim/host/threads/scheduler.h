// The scheduler of one node's threads: one runs at a time, until it blocks, yields or dies.
#pragma once

#include "sim/host/compute/watchdog.h"
#include "sim/host/tracee/node_state.h"
#include "sim/nodes/start_step.h"

namespace gyre {

// Runs the node's threads until it is quiescent, dead or stuck, its time reaches clock.until or, from clock.look_at on,
// it has written a line. Its output is collected then. True when threads could still run (it was cut off).
// `start_delays` may be empty.
bool RunUntilQuiescent(NodeState& node, Watchdog& watchdog, const StartDelays& start_delays);

}  // namespace gyre
