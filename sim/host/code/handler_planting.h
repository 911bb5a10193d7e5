// Puts the handler (arch/call_handler.h) into a program of Go's. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Does nothing where the program's code is not as expected. REQUIRES: the thread is at the start of a new program,
// which has a clock page and a system call's instruction at `instruction`.
void PlantHandler(NodeState& node, Thread& thread, uint64_t instruction);

}  // namespace gyre
