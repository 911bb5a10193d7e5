// The CPU time of a node's threads and processes. CPU clocks, getrusage, times, /proc, CPU timers and RLIMIT_CPU all
// read the same meters. One thread: the tracer.
#pragma once

#include <memory>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// A thread computes during its turn, and while it is held in place of a computation (Wait::computes).
void SetComputing(NodeState& node, Thread& thread, bool computes);
// The same for a thread that is not having its turn.
void UpdateComputing(NodeState& node, Thread& thread);

// Advances L for a clock read that always needs a ptrace stop. A busy loop of such reads gets ever more time for each.
void TickForTrappedRead(NodeState& node, Thread& thread);

// `clock` is as in clock_gettime(2), or as from clock_getcpuclockid(3).
bool IsCpuClock(int clock);
// Returns nullptr if the clock names no thread of the caller's process, and no process.
std::shared_ptr<CpuMeter> MeterOfClock(const NodeState& node, const Thread& caller, int clock);

// Makes the scheduler probe the held threads when the meter reaches `value`.
void ProbeAtCpuTime(NodeState& node, Process& sleeper, const std::shared_ptr<CpuMeter>& meter, int64_t value);
// Sets the timers that enforce process.processor_limit.
void ArmCpuLimit(NodeState& node, Process& process);

}  // namespace gyre
