// Signals within a node: who takes one, and what it interrupts.
#pragma once

#include "sim/host/tracee/call.h"

namespace gyre {

// After `signal` was queued for the process (or for `thread` alone): lets the thread that takes it run first,
// interrupting its wait.
void InterruptFor(NodeState& node, Process& process, int signal, Thread* thread);
// Applies the default action of SIGTSTP, SIGTTIN or SIGTTOU, which the kernel must not apply. Returns false for any
// other signal, and if the process handles or ignores the signal.
bool StopForJobControl(NodeState& node, const Thread& thread, int signal);
// Call it when a thread is held. A signal that came while the thread was stopped before that call interrupts the call.
void InterruptIfSignaled(NodeState& node, Thread& thread);
// As InterruptFor, for the signals that the kernel has sent by itself.
void TakeKernelSignals(NodeState& node);
// The turn of a thread that a signal has interrupted has come. True if that settles its call: it is answered
// (Thread::answer) or made. Else it goes on waiting, because another thread has taken the signal.
bool SettleInterrupt(Call& call);
// Whether the signal, delivered to the thread, ends its process; and what is to be done while the memory of such a
// process is there.
bool IsFatal(const Thread& thread, int signal);
void PrepareEnd(NodeState& node, Process& process);
// Sends SIGKILL. The scheduler reaps the process.
void KillOutright(NodeState& node, Process& process);
// Queues the timer's signal for its process, or for `thread` alone, and lets who takes it run first.
void SendTimerSignal(NodeState& node, const SignalTimer& timer, Thread* thread);

}  // namespace gyre
