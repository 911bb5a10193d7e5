// Gives Python a compiled module where it finds none, so that it does not compile the same source in every run. The
// node's own interpreter compiles it outside the simulation. A run does not depend on whether that had happened before.
// One thread: the tracer.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// The content for `path`, a missing file that the process is opening to read. Empty unless the process is Python, and
// the path is the bytecode cache of a source that exists. An error means that the compiler did not finish.
absl::StatusOr<std::string> CompiledModuleAt(NodeState& node, const Process& process, const std::string& path);

}  // namespace gyre
