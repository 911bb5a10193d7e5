// Runs the seeds of a sweep in child processes. Stores and prints each failure as it occurs. One thread.
#pragma once

#include <optional>

#include "tools/cli/sweep_steps.h"
#include "tools/search/sweep/varied_runs.h"

namespace gyre {

// With `resumes`, the sweep starts where the last one of the same program ended.
SweepEnd SweepSeeds(const CommandLine<SweepOptions>& line, const VariedRuns& runs, const KnownFailures& known,
                    const std::optional<OldVersion>& old, bool resumes, const Console& console);

}  // namespace gyre
