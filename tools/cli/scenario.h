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
  bool can_pass = true;  // false: even without its faults, it gives the checkers nothing to check
};

// `config` is the run of `recorded`, with its secrets. Each measurement makes at most `variants` runs. The error is
// "aborted" if neither the scenario nor a variant has the failure here.
absl::StatusOr<Scenario> MakeScenario(const RunConfig& config, const RunSummary& recorded, uint64_t variants,
                                      const JobOptions& pool, const Console& console);

}  // namespace gyre
