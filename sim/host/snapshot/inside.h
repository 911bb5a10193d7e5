// Runs code of gyre in a node's user, mount, network and IPC namespaces. Paths and owners are then those that the node
// sees, and the code has all capabilities over the node's files and sockets.
#pragma once

#include <sys/types.h>

#include "absl/functional/function_ref.h"
#include "sim/host/snapshot/attempt.h"

namespace gyre::snapshot {

// A function that takes an Inside must run in the node's namespaces.
struct Inside {
  // Opens the file of a file descriptor again. The node's own /proc does not show the calling process.
  ScopedFd Reopen(int file, int flags) const;

  Attempt& attempt;
  int machine_root;  // a file descriptor of gyre's root directory
};

// Runs `work` in a child that shares gyre's memory and file descriptors. Does nothing if the attempt has failed.
void RunInside(pid_t stub, Attempt& attempt, absl::FunctionRef<void(const Inside&)> work);

}  // namespace gyre::snapshot
