// Rules for programs with Go's runtime, whose habits would otherwise cost most of their stops. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/call.h"

namespace gyre {

// How many polls without result the thread may make in a turn before one of them ends it.
uint32_t FreePollsOf(const NodeState& node, const Thread& thread);

// Whether the call, a nanosleep of so many ns, is one of the runtime's monitor thread that has nothing to look after.
// Then it rests: it sleeps for kMonitorRest, unless it is alerted.
bool MayMonitorRest(const Call& call, int64_t asked);
inline constexpr int64_t kMonitorRest = 10'000'000;
// The thread has just been held: a monitor that rests is woken soon, if that is a case for it.
void AlertMonitor(NodeState& node, const Thread& held);

}  // namespace gyre
