// Installs the fast path (arch/call_handler.h) in a program, and redirects call sites to it one by one. One thread: the
// tracer.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/host/arch/instructions.h"
#include "sim/host/tracee/call.h"

namespace gyre {

// Counts a ptrace stop that the fast path might have avoided. A call site with several such stops gets a detour, if its
// code has a known form.
// REQUIRES: the thread is stopped before the call.
void CountNeedlessStop(Call& call);

// Counts a trapped read of the cycle counter in a file's code. A site with many gets a detour to the clock page. The
// thread is then moved to the detour's own trap.
void CountCounterTrap(NodeState& node, Thread& thread, TrapSite site);
// A signal handler will return to the thread's instruction, so no later detour may overwrite that.
void KeepInterruptedCode(const Thread& thread);

// Maps all islands of the process, and reserves them for the caller. Returns their addresses. An island is a page of
// code within jump range of the program or of its libraries, which /proc does not list.
// REQUIRES: the thread is stopped before a call, and the run plants no detours.
std::vector<uint64_t> TakeIslands(Thread& thread);

}  // namespace gyre
