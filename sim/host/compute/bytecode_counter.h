// Counts the bytecodes that CPython runs, within its process, and stops it after a chosen number of them. One thread:
// the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/node_state.h"

namespace gyre {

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
