// On Linux, a process takes time to start and to end. On the plain machine it takes none. One thread: the tracer.
#pragma once

#include <optional>

#include "sim/host/machine/machine_draws.h"
#include "sim/host/tracee/call.h"

namespace gyre {

// The time in ns for which the thread waits before its exec or exit, or 0. An exiting process closes its files first.
int64_t DelayOfExecOrExit(Call& call, MachineDraws& draws);

// Answers a kill with SIGKILL whose target runs no more, but dies later. Returns nullopt for any other system call.
std::optional<Outcome> KillSlowly(Call& call, MachineDraws& draws);

}  // namespace gyre
