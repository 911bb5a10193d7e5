// Finds the CPython interpreter in a process. One thread: the tracer.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/host/tracee/remote.h"

namespace gyre {

// Addresses in the process; 0: this version has no such symbol.
struct PythonRuntime {
  std::vector<Mapping> mappings;  // of the file that holds the interpreter
  uint64_t loop = 0;              // _PyEval_EvalFrameDefault, which runs bytecodes
  uint64_t loop_end = 0;
  uint64_t state = 0;    // _PyRuntime
  uint64_t version = 0;  // Py_Version, from 3.11 on

  uint64_t eval_code = 0;   // PyEval_EvalCode, which runs a module
  uint64_t run_string = 0;  // PyRun_SimpleStringFlags
};

// Looks into the mapped files that have "python" in their names.
std::optional<PythonRuntime> FindPython(pid_t pid);

}  // namespace gyre
