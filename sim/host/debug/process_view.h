// Reads what a debugger shows of a stopped process. One thread: the tracer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/debug/requests.h"
#include "sim/host/tracee/node_state.h"

namespace gyre::debug {

// As ThreadInfo::program.
std::string ProgramOf(const NodeState& node, const Thread& thread);
// The threads that are stopped, and so can be inspected.
std::vector<ThreadInfo> ThreadsOf(const NodeState& node);
ProcessImage ImageOf(const NodeState& node, const Thread& thread);
StackCopy StackOf(const Thread& thread);

// Reads up to `size` bytes within one mapping. Code is read from its file, which hides gyre's patches.
std::string ReadForDebugger(const Thread& thread, const Mapping& mapping, uint64_t address, uint64_t size);

// The addresses of the breakpoints that are valid in the thread's process, because it has the same code there.
std::vector<uint64_t> ValidBreakpoints(const Thread& thread, const std::vector<CodeRange>& breakpoints);

}  // namespace gyre::debug
