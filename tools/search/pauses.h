// Explains the failure of a user's command by the fewest and shortest pauses, or by what else decides it. One thread.
#pragma once

#include "absl/status/statusor.h"
#include "tools/search/cause/cause.h"
#include "tools/search/shrinker.h"

namespace gyre {

struct FoundPauses {
  RunConfig smallest;  // fails as the given run does, with these pauses and no others
  RunSummary failure;  // of the given run
  Cause cause;         // with pauses
};

// `shrinker` has a run of a lone test, and uses `trials`. `others_pass`: a run of another seed is known to pass. `test`
// is as in FailureGate::Of. Returns FailedPrecondition if the run does not fail. If `trials` stops, the result is the
// best so far.
absl::StatusOr<FoundPauses> FindPauses(Shrinker* shrinker, Trials* trials, bool others_pass, const std::string& test);

// Whether gyre's line breakpoints, and not the program, make the run fail. A breakpoint without a pause must have no
// effect. So this is true if the run fails without any pause, and passes once the breakpoints are left out too.
bool FailsOnlyWithBreakpoints(const RunConfig& config);

// Whether FindPauses has failed because the run passes.
bool IsPassingRun(const absl::Status& error);

}  // namespace gyre
