// Evaluates a Python expression in a node without changing the run. One thread: the tracer.
#pragma once

#include <string>

#include "sim/host/source/python_runtime.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// The repr of the expression in the thread's current frame, or a reason in angle brackets.
// REQUIRES: the thread is stopped between two bytecodes, and its registers were read.
std::string EvaluatePython(NodeState& node, Thread& thread, const PythonRuntime& runtime,
                           const std::string& expression);

}  // namespace gyre
