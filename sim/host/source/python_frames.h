// The Python frames of a stopped thread, read from the memory of its interpreter. One thread: the tracer.
#pragma once

#include <optional>
#include <vector>

#include "sim/host/source/python_runtime.h"
#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

// The innermost first. Empty if the thread runs no Python code, or the layout of this version is not known.
std::vector<SourceLine> PythonFrames(const PythonRuntime& runtime, const Thread& thread, size_t max_frames = SIZE_MAX);

// A code object: the body of a module, class or function.
struct PythonCode {
  uint64_t bytecodes = 0;  // the address of the first
  std::string file;
  std::vector<int64_t> lines;  // of each bytecode; 0: none
};
// The code object at `address`, then all that are nested in it. Empty unless its file is wanted. Also empty in a
// free-threaded build, whose threads run copies of the bytecodes.
std::vector<PythonCode> PythonModule(const PythonRuntime& runtime, pid_t pid, uint64_t address,
                                     absl::FunctionRef<bool(const std::string& file)> is_wanted);
// All code objects of the wanted files, found by a search of the heap. Some may have been freed. Empty in the same
// cases.
std::vector<PythonCode> LoadedPythonCode(const PythonRuntime& runtime, pid_t pid,
                                         absl::FunctionRef<bool(const std::string& file)> is_wanted);
// The code object of the thread's innermost frame.
std::optional<PythonCode> RunningPythonCode(const PythonRuntime& runtime, const Thread& thread);

}  // namespace gyre
