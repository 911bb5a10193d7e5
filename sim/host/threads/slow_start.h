// Delays one thread of a container's program at a step of its start (docs/internals/docker-engine.md). One thread: the
// tracer.
#pragma once

#include "sim/host/tracee/call.h"
#include "sim/nodes/start_step.h"

namespace gyre {

// True if the thread is paused before its call. REQUIRES: the node has no other pauses.
bool IsSlowAtStep(const Call& call, const StartDelays& delays);

}  // namespace gyre
