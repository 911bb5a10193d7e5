// The budget of a node's drawn pauses, which bounds the time that one wait can lose. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/base/rng.h"
#include "sim/host/pauses/pause_draws.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// In ns. Brief pauses find most races, so a long pause leaves a part of the budget to them.
int64_t LongestPause(NodeState& node);
// The length in ns that the node can afford for a drawn pause, or 0. `draw` is the decision's own.
int64_t AffordableSpan(NodeState& node, const DrawnPause& pause, Draw& draw);
// A drawn pause lasts from now until `end`.
void SpendBudget(NodeState& node, int64_t end);

}  // namespace gyre
