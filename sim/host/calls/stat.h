// Predicts the result of a stat before the call is made. One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include "sim/host/arch/call_desk.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// How gyre would handle an fstat of the file whose real status is `status`. Returns kStop if the fstat would change the
// node's state. With kAnswer, `answer` is the result that the node gets.
OpenedFile::Fstat ForeseeFstat(NodeState& node, const Process& process, const struct stat& status, struct stat* answer);
// Opens the file at a path of the node. Invalid if the file cannot be one of the node's private files.
ScopedFd FileAt(Call& call, int dirfd, const std::string& path, bool follow);
// Whether a stat below /usr returns the kernel's result unchanged, except for index files.
bool HasMachinesUsr(const NodeState& node, const Process& process);

}  // namespace gyre
