// Finds the CPython interpreter in a process, and its opcode table. One thread: the tracer.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/host/source/python_layout.h"
#include "sim/host/tracee/remote.h"

namespace gyre {

// Addresses in the process; 0: this version has no such symbol.
struct PythonRuntime {
  std::vector<Mapping> mappings;  // of the file that holds the interpreter
  uint64_t loop = 0;              // _PyEval_EvalFrameDefault, which runs bytecodes
  uint64_t loop_end = 0;
  PythonSymbols symbols;
  mutable std::optional<PythonLayout> layout;  // read on first use

  uint64_t eval_code = 0;   // PyEval_EvalCode, which runs a module
  uint64_t run_string = 0;  // PyRun_SimpleStringFlags
};

// Looks into the mapped files that have "python" in their names.
std::optional<PythonRuntime> FindPython(pid_t pid);

inline constexpr size_t kOpcodes = 256;

// A copy of the table through which the interpreter loop jumps to the code of each opcode.
struct OpcodeTable {
  // Replaces each entry that leads into `handlers` with the result of `jump_for`. Changes only this copy.
  void Redirect(absl::FunctionRef<uint64_t(uint64_t opcode, uint64_t target)> jump_for);

  uint64_t address = 0;
  std::vector<uint64_t> entries;
  uint64_t handlers = 0;  // the range of addresses that has the code of the opcodes
  uint64_t handlers_end = 0;
};

// Reads the table at `moved_to`, or searches the interpreter for it if that address is 0.
std::optional<OpcodeTable> FindOpcodeTable(pid_t pid, const PythonRuntime& runtime, uint64_t moved_to = 0);

}  // namespace gyre
