// The answer to a stat, before it is made. One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include "sim/host/arch/call_desk.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// The way that an fstat would take, of the file that has this status for us; kStop if it would change the
// node's state. With kAnswer, `answer` is what the node gets.
OpenedFile::Fstat ForeseeFstat(NodeState& node, const Process& process, const struct stat& status, struct stat* answer);
// The file that a path of the node leads to; invalid if it cannot be one of its private files.
ScopedFd FileAt(Call& call, int dirfd, const std::string& path, bool follow);
// Whether a stat of a path below /usr passes untouched, but for that of an index.
bool HasMachinesUsr(const NodeState& node, const Process& process);

}  // namespace gyre
