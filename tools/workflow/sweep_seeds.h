// Runs the seeds of a sweep in child processes. Stores and prints each failure as it occurs. One thread.
#pragma once

#include "tools/workflow/known_failures.h"
#include "tools/workflow/sweep_steps.h"

namespace gyre {

// Ends with the summary and the reports for CI.
SweepEnd SweepSeeds(const ResolvedSweep& sweep, const KnownFailures& known, const Console& console);

}  // namespace gyre
