// ThreadDriver: resumes threads in place of the scheduler, and can stop them in between without changing the run. The
// debugger and the recorder of a pack's files are drivers. A run with a driver has no fast path. One thread: the
// tracer.
#pragma once

#include <functional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

struct Resumption {
  NodeState& node;
  Thread& thread;
  int request;  // PTRACE_CONT, PTRACE_SINGLESTEP or PTRACE_SYSCALL
  int signal;   // to deliver; 0: none
  // As StopWaiter::WaitFor.
  absl::FunctionRef<bool(int* status)> wait;
  // Call it after real time has passed for which the node is not to blame.
  absl::FunctionRef<void()> restart_wall_limit;
};

class ThreadDriver {
 public:
  virtual ~ThreadDriver() = default;

  // Runs the thread up to the stop at which `request` alone would have stopped it. Returns the result of the last wait.
  virtual bool Run(const Resumption& resumption, int* status) = 0;

  std::function<std::vector<NodeState*>()> running_nodes;  // set by the host
};

}  // namespace gyre
