// Searches for the fewest and shortest pauses that make a user's command fail. One thread.
#pragma once

#include "absl/status/statusor.h"
#include "tools/search/aim.h"
#include "tools/search/cause/cause.h"
#include "tools/search/trials.h"

namespace gyre {

// The run with these pauses and no others.
RunConfig WithPauses(RunConfig config, const std::vector<Pause>& pauses);

struct FoundPauses {
  RunConfig smallest;  // fails as the given run does, with these pauses and no others
  RunSummary failure;  // of the given run
  Cause cause;         // with pauses
};

// `others_pass`: a run of another seed is known to pass. Returns FailedPrecondition if the run does not fail. If
// `trials` stops, the result is the best so far. REQUIRES: LoneTestOf(config).
// If `test` is one of the run's failed tests, only that test's result counts.
absl::StatusOr<FoundPauses> FindPauses(const RunConfig& config, bool others_pass, Trials* trials,
                                       const std::string& test = "");

// Whether gyre's line breakpoints, and not the program, make the run fail. A breakpoint without a pause must have no
// effect. So this is true if the run fails without any pause, and passes once the breakpoints are left out too.
bool FailsOnlyWithBreakpoints(const RunConfig& config);

}  // namespace gyre
