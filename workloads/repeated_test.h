// The `commands` workload for --repeat-client: an ordinary test that knows nothing about faults. The test must pass
// before the faults. Its failures during them are only recorded. The recovery check (sim/clients/recovery.h) then
// repeats it until it passes again.
#pragma once

#include "workloads/workload.h"

namespace gyre::commands {

// Whether the command of a completed operation exited with status 0.
bool HasPassed(const Op& completion);

// REQUIRES: options.command is set.
Workload MakeRepeatedTest(const WorkloadOptions& options);

}  // namespace gyre::commands
