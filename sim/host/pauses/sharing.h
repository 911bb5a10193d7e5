// Detects when a pause can matter to another thread. One thread: the tracer.
#pragma once

#include <optional>
#include <string>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Whether another thread could run while the running thread is paused.
bool CouldOthersRun(const NodeState& node);

// The resource that the thread's system call may share with another process: the name of a file that it opens to read
// and write, without its directory, or "" for shared memory. A wrong match costs time, but is harmless.
// REQUIRES: the thread is in a seccomp stop, with its registers read.
std::optional<std::string> ResourceToShare(const Thread& thread);

}  // namespace gyre
