// The load of the serial checker. Its generator emits only the markers of trials, so a script records, replays and
// shrinks whole trials. A wrapper around the main phase runs each trial. One thread.
#pragma once

#include "workloads/serial/stage.h"
#include "workloads/workload.h"

namespace gyre {

// Replaces the generator and the recovery check of `workload`.
void AddTrials(TrialSettings settings, const WorkloadOptions& options, Workload* workload);

}  // namespace gyre
