// SweepEngine: a sweep done on other machines, by Slurm as an array of jobs or by GNU parallel over ssh. A job is a
// part of the seeds, `gyre sweep --batch` with a results file of its own beside that of the sweep, so that doing it
// twice, or half, does no harm. The machines share the file system. One thread.
#pragma once

#include "absl/status/status.h"
#include "tools/base/console.h"
#include "tools/workflow/resolved_sweep.h"

namespace gyre {

// Does the seeds of the sweep that its results file does not have, and puts them there. Jobs
// that fail, or end without all of their seeds, are done again, a few times. Ctrl-C cancels the jobs and keeps what
// they have. Errors say what is missing. REQUIRES: the engine is not the local one.
absl::Status SweepElsewhere(const ResolvedSweep& sweep, const Console& console);

// The part of `seeds` that this job of an array is to do. Errors say what is missing.
absl::StatusOr<SeedRange> PartOf(const SeedRange& seeds, uint64_t batch);

}  // namespace gyre
