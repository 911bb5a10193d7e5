// Turns a failing run into the scenario that a seed file keeps: its operations as a script, the cues of its faults, and
// the share of its variants that fail. One thread.
#pragma once

#include <cstdint>
#include <optional>

#include "tools/base/console.h"
#include "tools/run/worker_pool.h"
#include "tools/store/run_record.h"
#include "tools/store/saved_failure.h"

namespace gyre {

struct Scenario {
  RunRecord record;  // of a run that has the failure
  SavedFailure failure;
  RunConfig config;  // of `record`, with its secrets
};

// `config` is the run of `recorded`, with its secrets. The error is "aborted" if neither the scenario nor one of that
// many variants has the failure here.
absl::StatusOr<Scenario> MakeScenario(const RunConfig& config, const RunSummary& recorded, uint64_t variants,
                                      const JobOptions& pool, const Console& console);

// Measures how often variants fail, with at most `variants` runs for each measurement. Returns true if a variant that
// fails more often has replaced the scenario.
bool CalibrateScenario(uint64_t variants, const JobOptions& pool, const Console& console, Scenario* scenario);

}  // namespace gyre
