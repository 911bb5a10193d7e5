// The answer to an fstat, before it is made. One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include "sim/host/arch/call_desk.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// The way that an fstat would take, of the regular file that has this status for us; kStop if it would change the
// node's state. With kAnswer, `answer` is what the node gets.
OpenedFile::Fstat ForeseeFstat(NodeState& node, const struct stat& status, struct stat* answer);

}  // namespace gyre
