// System calls that a program's in-process fast path makes without a ptrace stop. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/call.h"

namespace gyre {

// Call at the ptrace stop before a system call. Redirects later calls from that site through the fast path, once that
// is worthwhile.
void ConsiderDetour(Call& call);
// Enables the fast path and sets its limits, just before the thread runs. `digested_left` is the number of digested
// calls left in the thread's turn.
// REQUIRES: the thread is neither single-stepped nor stopped at the exit of a system call.
void OpenDesk(NodeState& node, Thread& thread, uint64_t digested_left);
// Call first when the thread has stopped. Applies the calls that the fast path has handled, and returns how many of
// them were digested.
uint64_t CloseDesk(NodeState& node, Thread& thread);

}  // namespace gyre
