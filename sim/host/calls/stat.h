// What others need to know of stat.cc. One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include "sim/host/arch/call_desk.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// What becomes of an fstat of the regular file that has this status for us, if that changes nothing in the node's
// state; else kStop. With kAnswer, `answer` is what the node gets.
OpenedFile::Fstat ForeseeFstat(NodeState& node, const struct stat& status, struct stat* answer);

}  // namespace gyre
