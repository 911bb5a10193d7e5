// Drops gyre's copies of file descriptors (tracee/descriptor_copies.h) just before a process closes the originals, so
// that the kernel closes each file at the same moment as without gyre. One thread: the tracer.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Call before resuming the thread with `signal` (or 0). Drops the copies of the file descriptors that the thread may
// close before its next ptrace stop.
void DropCopiesBeforeRun(const Thread& thread, int signal);
// Stops keeping copies for a process that may be killed without a preceding ptrace stop.
void KeepNoCopies(Process& process);

}  // namespace gyre
