// Finds out what each thread of a node waits for, and at which line. One thread: the tracer.
#pragma once

#include <cstdint>

#include "absl/functional/function_ref.h"
#include "sim/host/tracee/node_state.h"
#include "sim/nodes/inspection.h"

namespace gyre {

// Does not change the run. Leaves out the threads of a JVM.
Inspection InspectNode(const NodeState& node);
// Includes the threads of a JVM. `step` is as for JavaStacksOf, so this changes the run, and may destroy `node`.
Inspection InspectWithJava(NodeState& node, absl::FunctionRef<StepResult(int64_t time)> step);

// The thread that most likely keeps the node busy, and its line: "thread 0 (python3) at node.py:12, in poll".
std::string PlaceOfBusyThread(const NodeState& node);

}  // namespace gyre
