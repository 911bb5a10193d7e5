// Makes a computation take virtual time, so that other threads run and timeouts expire meanwhile. The measure of a
// computation is a count of operations, because real time would not be reproducible: CPython's bytecodes
// (compute/bytecode_counter.h), calls that take a lock or allocate (compute/work_counter.h), and system calls. One
// thread: the tracer.
#pragma once

#include "sim/host/tracee/call.h"

namespace gyre {

// Installs the counters once something could interrupt a computation of the process: another thread, a timer, or
// another process's timeout. Returns true if the thread must first yield, so that its parent can set that timeout.
// REQUIRES: nothing was decided about the call.
bool CountWorkIfUseful(Call& call);

// Counts a digested system call. In a test command, many of them without blocking take time. Returns true if L has
// advanced: the thread must then yield before it makes the call.
bool ChargeCalls(Call& call);
// Whether the fast path could pass over the call at which ChargeCalls returns true.
bool IsChargeForCallsNear(const NodeState& node, const Thread& thread);

// Call it at the start of each turn.
void ResetWorkCounter(NodeState& node);
// Go's garbage collector ends the turns of an allocating loop before they use up a slice. In a test command, such turns
// add up until the process rests. Call it after each turn. Returns true if L has advanced.
bool ChargeShortTurn(NodeState& node, const Thread& thread);
// Call it when the node is quiescent.
void NoteRest(NodeState& node);
// Whether the work counter made this call.
bool IsWorkUsedUp(const Call& call);
// Holds the thread for the time that the counted operations stand for.
Outcome ChargeWork(Call& call);

// Advances the clock by a long computation before the call, if the run has HostConfig::charges_real_time. Returns true
// if the thread now waits before its call.
bool ChargeRealTime(Call& call);

}  // namespace gyre
