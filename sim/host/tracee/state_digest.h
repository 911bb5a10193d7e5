// Detects whether a loop changes anything. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// A digest of the stopped thread's vector registers, and of all memory that its process can write. Takes time in
// proportion to the resident memory.
uint64_t DigestOfState(const Thread& thread);

}  // namespace gyre
