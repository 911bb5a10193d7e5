// Timers of a node: POSIX timers, interval timers, timerfd.
#pragma once

#include <signal.h>

#include "sim/host/tracee/call.h"

namespace gyre {

// Fires what is due at node.now(), in order of (deadline, arming); false if nothing was.
bool FireDue(NodeState& node);
// A read of a timerfd that is due (false: none, or not due).
bool ReadTimerfd(Call& call, Outcome* outcome);
// Before the thread's descriptors are asked about: shows those that came due when they could not be reached.
void ShowTimerfds(NodeState& node, Thread& thread);
bool HasTimerfdsToShow(const NodeState& node);
// The timerfds among the process's first 64 descriptors that can be set without a change to the real one: bit n for n.
uint64_t RestingTimerfds(const NodeState& node, const Process& process);
// Sets one of those to expire once, in so many ns or at that time; 0 disarms it.
void SetTimerfd(NodeState& node, const Process& process, int fd, int64_t ns, bool absolute);
// A timer's signal is taken: its overrun count is settled, and reported in `info`. False if it is no timer's.
bool SettleOverrun(NodeState& node, siginfo_t* info);
// At the end of a process.
void RemoveSignalTimers(NodeState& node, const Process& process);

}  // namespace gyre
