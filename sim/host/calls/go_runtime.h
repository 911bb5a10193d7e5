// Special cases for the Go runtime, which would otherwise cause most of a Go program's ptrace stops. One thread: the
// tracer.
#pragma once

#include <cstdint>

#include "sim/host/tracee/call.h"

namespace gyre {

// The number of empty polls that the thread may make in a turn before an empty poll ends the turn.
uint32_t FreePollsOf(const NodeState& node, const Thread& thread);

// Whether this nanosleep of `asked` ns comes from the runtime's monitor thread while it has nothing to do. If so, the
// monitor sleeps for kMonitorRest, unless AlertMonitor wakes it.
bool MayMonitorRest(const Call& call, int64_t asked);
inline constexpr int64_t kMonitorRest = 10'000'000;
// Call when a thread has just blocked. Wakes a resting monitor soon, if the thread holds a runtime processor (P).
void AlertMonitor(NodeState& node, const Thread& held);

}  // namespace gyre
