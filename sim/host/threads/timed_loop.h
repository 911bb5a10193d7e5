// Detects a loop that works until the clock has advanced, such as a benchmark, and makes its clock reads cost more and
// more. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/call.h"

namespace gyre {

// The thread's turn has lasted as long as it may, with so many clock reads. This may begin a probe of single steps.
void CountTurnOfReads(const NodeState& node, Thread& thread, int64_t reads);
// The thread has made a single step.
void CountProbeStep(const NodeState& node, Thread& thread);
// Called before the thread resumes.
void StopReadsOfTimedLoop(NodeState& node, const Thread& thread);
// Called before the handler of each system call.
void ChargeTimedLoop(const Call& call);

}  // namespace gyre
