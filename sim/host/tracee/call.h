// A system call that a thread of a node is stopped at, and what a handler may have become of it:
//
//   Return(value)           the call is not made, and the program gets this result
//   Pass()                  the kernel makes it; it cannot block
//   PassThen(call, action)  the same, and at its exit `action` runs
//   Hold(call, wait)        the thread is held until the wait is over (wait.h); then the handler decides again
//
// A handler never resumes anything: the scheduler does. One thread: the tracer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "sim/host/tracee/node_state.h"

namespace gyre {

struct Outcome {
  enum class Kind : uint8_t {
    kPass,         // the kernel makes the call; it cannot block
    kPassToExit,   // the same, and the thread stops again at its exit
    kReturn,       // the call is skipped and returns `value`
    kHold,         // the thread is held
    kYieldPass,    // kPass, after the other runnable threads
    kYieldReturn,  // kReturn, after the other runnable threads
  };
  Kind kind = Kind::kPass;
  int64_t value = 0;
};

// References live as long as the stop. At the exit the arguments are those that the program gave.
struct Call {
  NodeState& node;
  Thread& thread;
  uint64_t nr;
  uint64_t args[6];
  Wait* waited = nullptr;  // what the thread has waited for since the call was first looked at, if it has
  uint64_t moved = 0;      // bytes that the call had moved when it had to wait

  pid_t pid() const { return thread.process->pid; }
  // At its exit: what the kernel returned, and what the program gets.
  int64_t result() const { return thread.regs.result(); }
  void SetResult(int64_t result) { thread.regs.SetResult(result); }

  // Before it is made: adds what is to be done at its exit, before all that was added earlier.
  void AtExit(ExitAction action) { thread.at_exit.push_back(std::move(action)); }
  // The kernel makes the call with another argument, which is put back at the exit.
  void ReplaceArgument(size_t i, uint64_t value);
};
// The call that the thread is stopped at.
Call CallOf(NodeState& node, Thread& thread);
// The same after a wait.
Call CallOf(NodeState& node, Thread& thread, Wait* waited);

inline Outcome Return(int64_t value) { return {Outcome::Kind::kReturn, value}; }
inline Outcome Pass() { return {Outcome::Kind::kPass, 0}; }
inline Outcome PassThen(Call& call, ExitAction action) {
  call.AtExit(std::move(action));
  return {Outcome::Kind::kPassToExit, 0};
}
// For a call whose exit has something to do already.
inline Outcome PassToExit() { return {Outcome::Kind::kPassToExit, 0}; }
inline Outcome PassWith(Call& call, size_t i, uint64_t argument) {
  call.ReplaceArgument(i, argument);
  return PassToExit();
}
// The same for calls that a program repeats until others have done something: they get their turn first.
inline Outcome YieldAndReturn(int64_t value) { return {Outcome::Kind::kYieldReturn, value}; }
inline Outcome YieldAndPass() { return {Outcome::Kind::kYieldPass, 0}; }
// `deadline` is in L. A call that has waited before keeps the deadline that it had.
Outcome Hold(Call& call, std::unique_ptr<Wait> wait, Deadline deadline = {});

// Adds what became of a call at that instant to the node's digest of calls.
void DigestCall(NodeState& node, const Thread& thread, uint32_t nr, const Outcome& outcome, int64_t now);

// Makes the held thread runnable with that result of its call.
void WakeWith(NodeState& node, Thread& thread, int64_t result);
// Makes the held thread runnable; then its call's handler decides again.
void WakeToRetry(NodeState& node, Thread& thread);

}  // namespace gyre
