// Runs variants, measures how often they fail, and derives how many a replay tries. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/search/trials.h"
#include "tools/variants/variant.h"

namespace gyre {

// The gate for a program that may have been edited.
FailureGate GateOf(const SavedFailure& failure);

struct VariantRun {
  uint64_t number = 0;
  RunSummary summary;
  RunConfig config;  // repeats the run without a Follower
  // The run is valid, a saved operation succeeded again, and no restart was missed. Only that is evidence of a fix.
  bool passes = false;
  bool needs_rerun = false;      // a Follower, a snapshot or a shared workload program may have changed the run
  std::set<size_t> missed = {};  // as from MissedOperations, and the operation after a MissedRestart
  std::string unreached = {};    // the node of a MissedRestart
  Duration length = {};          // from the start of the main phase to the end of the run
  Json successes = {};           // as from SuccessesOf
  std::string name = {};         // in a report: "variant 3"
};
// Returns the runs in the given order. It stops after the first one that `last` accepts, if that is given.
std::vector<VariantRun> RunVariants(VariantMaker& maker, const std::vector<uint64_t>& numbers, const FailureGate* last,
                                    Trials* trials);

// Sets `variants` and `failing`. A failure that is rare gets more runs, up to `most`. Returns the failing runs.
std::vector<VariantRun> Calibrate(const RunConfig& config, uint64_t most, Trials* trials, SavedFailure* failure);

// The number of variants of which several would have failed before the change.
uint64_t PassesNeeded(const SavedFailure& failure);

}  // namespace gyre
