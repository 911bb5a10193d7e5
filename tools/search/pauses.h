// Explains a failure by the fewest and shortest pauses, or by what else decides it. One thread.
#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "tools/search/cause/cause.h"
#include "tools/search/shrinker.h"

namespace gyre {

struct FoundPauses {
  RunConfig smallest;  // fails as the given run does, with these pauses and no others
  RunSummary failure;  // of the given run
  Cause cause;         // with pauses
};

// A cause with only the fields that follow from the run's configuration.
PauseCause EmptyPauseCause(const RunConfig& config);
// Shrinks, and then tests the remaining pauses and properties of the machine (failure_rates.h). The shrinker's result
// loses those that only change random numbers, and then has another seed. nullopt if none had remained.
std::optional<FailureRates> ShrinkAndTestPauses(Shrinker* shrinker, Trials* trials);
// The pauses and the machine of the shrinker's result, from one more run. nullopt if the result has neither, or if it
// is a run of a cluster with too many to name.
std::optional<PauseCause> RemainingPauses(const Shrinker& shrinker, std::optional<FailureRates> reruns);

// A test "always fails" only after so many seeds.
inline constexpr uint64_t kSeedsOfAlways = 20;

// The results of the same test with other seeds, as far as they are known.
struct OtherSeeds {
  bool has_pass = false;
  uint64_t failures = 0;
};

// The plain run of `config`, in which each long computation takes its real CPU time. That time varies, so a single
// pass could be luck.
class RealTimeRuns {
 public:
  explicit RealTimeRuns(const RunConfig& config);
  // Whether two such runs lack the failure. Runs in this process, and keeps the results.
  bool Lack(const FailureGate& failure);

 private:
  RunConfig plain_;
  std::vector<RunSummary> runs_;
};

// `shrinker` uses `trials`. `wanted` is as in Shrinker::Begin.
// Returns FailedPrecondition if the run does not fail, and NotFound if a cluster's failure has another cause. If
// `trials` stops, the result is the best so far.
absl::StatusOr<FoundPauses> FindPauses(Shrinker* shrinker, Trials* trials, OtherSeeds others,
                                       const std::optional<FailureGate>& wanted);

// Whether gyre's line breakpoints, and not the program, make the run fail. A breakpoint without a pause must have no
// effect. So this is true if the run fails without any pause, and passes once the breakpoints are left out too.
bool FailsOnlyWithBreakpoints(const RunConfig& config);

// Whether FindPauses has failed because the run passes.
bool IsPassingRun(const absl::Status& error);

}  // namespace gyre
