// Shows the virtual CPU to a JVM, which generates the code that executes CPUID. CPUID faulting cannot do that, because
// AMD CPUs and many virtual machines lack it.
//
// Until the JVM starts its next thread, its code cache is either writable or executable, but never both. So it faults
// before it runs new code, and gyre patches that code. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/call.h"

namespace gyre {

// Call it before an mmap of writable and executable memory. It guards the mapping if that is a new JVM's code cache.
void GuardIfJvmCode(Call& call);
// Returns true if the thread's SIGSEGV came from the guard. The thread then repeats the instruction.
bool HandleGuardFault(NodeState& node, Thread& thread);
// REQUIRES: the thread is stopped at a signal or before a system call.
void ReleaseGuardedCode(NodeState& node, Thread& thread);

}  // namespace gyre
