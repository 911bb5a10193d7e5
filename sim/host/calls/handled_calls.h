// Calls that a program's handler makes without a stop. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/call.h"

namespace gyre {

// At the stop before a call: has later ones from that place go through the handler, once that pays.
void ConsiderDetour(Call& call);
// Just before the thread runs: tells the handler what it may do. `digested_left`: how many more digested calls the
// thread's turn has. REQUIRES: it is neither stepped nor stopped at the exit of a call.
void OpenDesk(NodeState& node, Thread& thread, uint64_t digested_left);
// When its run has ended, before all else: gives effect to what the handler has done. Returns how many digested calls
// that were.
uint64_t CloseDesk(NodeState& node, Thread& thread);

}  // namespace gyre
