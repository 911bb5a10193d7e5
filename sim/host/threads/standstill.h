// The waits of a node's threads, as the facts of a finding about a command that does not end.
#pragma once

#include "sim/base/json.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// A list with an object for each thread: its number and name, its system call, and its line if that is known. Of very
// many threads, those with a line come first, and the rest is left out.
Json WaitingThreads(const NodeState& node);

}  // namespace gyre
