// Counts the bytecodes that CPython runs, within its process, and stops it after a chosen number of them. One thread:
// the tracer.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/host/source/python_runtime.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

inline constexpr size_t kOpcodes = 256;

// The table through which the interpreter loop jumps to the code of each opcode.
struct DispatchTable {
  uint64_t address = 0;
  std::vector<uint64_t> entries;
};
std::optional<DispatchTable> FindDispatchTable(pid_t pid, const PythonRuntime& runtime);
// Only such entries may be redirected.
bool IsInLoop(const PythonRuntime& runtime, uint64_t address);

// Installs the counter if the process runs a supported CPython. Checks only once per program. The count then is 0, and
// the first bytecode stops.
// REQUIRES: thread.at_call.
void InstallBytecodeCounter(Thread& thread);

// The two below REQUIRE process.bytecodes.is_installed.
int64_t BytecodesRun(const Process& process);
// The thread that begins the bytecode with this number gets a SIGTRAP. REQUIRES: number > BytecodesRun(process).
void StopAtBytecode(Process& process, int64_t number);
// Whether the SIGTRAP that stopped the thread came from the counter.
bool IsAtBytecodeStop(Thread& thread);

}  // namespace gyre
