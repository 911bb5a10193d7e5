// Runs one step of a search in a child process, which its parent kills on a signal or at a deadline. The child handles
// neither itself. One thread.
#pragma once

#include <chrono>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

namespace gyre {

using RealDeadline = std::chrono::steady_clock::time_point;

struct ChildAnswer {
  std::string answer;  // empty: the child has died
  std::string output;  // its stdout and stderr
};

// The error is "cancelled" after a signal or the deadline. With the flag CLONE_NEWPID in `namespaces`, the step cannot
// leave a process behind, not even a daemon.
absl::StatusOr<ChildAnswer> RunSupervised(absl::FunctionRef<std::string()> step, RealDeadline deadline,
                                          unsigned long namespaces = 0);

}  // namespace gyre
