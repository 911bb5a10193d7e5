// The moments at which a process gives up descriptors. Our copies of them (tracee/descriptor_copies.h) go just before,
// so that the kernel closes each file when it would without us. One thread: the tracer.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Before the thread is let run, with that signal or 0: drops the copies of what it may close before its next stop.
void DropCopiesBeforeRun(const Thread& thread, int signal);
// For a process that may be killed at a moment that no stop of its own announces: none are kept from now on.
void KeepNoCopies(Process& process);

}  // namespace gyre
