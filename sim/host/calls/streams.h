// What becomes of descriptors 0 to 2.
#pragma once

#include "sim/host/tracee/call.h"

namespace gyre {

// They may be closed by an exec, or shared between processes by a clone with these flags: what the host takes for
// granted of them is corrected before the call.
void PrepareStreamsForExec(Call& call);
void PrepareStreamsForClone(Call& call, uint64_t flags);

// Makes all later writes to 1 and 2 stop, in the process and its future descendants.
void StopAtOutput(Call& call);
// Whether the call is a write to 1 or 2 that needs no handler, even if it has stopped.
bool IsUnwatchedOutput(const Call& call);

}  // namespace gyre
