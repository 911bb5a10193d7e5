// Time of the processor, as a node sees it.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Writes a struct rusage. All CPU time is user time, and the memory size is constant.
bool WriteUsage(const Thread& thread, uint64_t address, int64_t cpu_time);

}  // namespace gyre
