// Takes the reports of sanitizers from the system calls of their runtimes. One thread: the tracer.
#pragma once

#include <string>
#include <vector>

#include "sim/host/tracee/call.h"

namespace gyre {

// Such a call must always stop, so it may not use the in-process fast path.
bool IsWriteOfSanitizer(const Call& call);
// Call once for each system call that stops. Has no effect that the program can observe.
void WatchSanitizer(Call& call);
// The texts of the reports since the last call. Call at the end of a step.
std::vector<std::string> TakeSanitizerReports(NodeState& node);

}  // namespace gyre
