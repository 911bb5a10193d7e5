// The Python frames of a stopped thread, read from the memory of its interpreter. One thread: the tracer.
#pragma once

#include <vector>

#include "sim/host/source/python_runtime.h"
#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

// The innermost first. Empty if the thread runs no Python code, or the layout of this version is not known.
std::vector<SourceLine> PythonFrames(const PythonRuntime& runtime, const Thread& thread);

}  // namespace gyre
