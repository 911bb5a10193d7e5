// The search for the pauses by which a user's command fails: as few and as short as will do. One thread.
#pragma once

#include "absl/status/statusor.h"
#include "tools/search/cause/cause.h"
#include "tools/search/trials.h"

namespace gyre {

struct FoundPauses {
  RunConfig smallest;  // fails as the given run does, with these pauses and no others
  RunSummary failure;  // of the given run
  Cause cause;         // with pauses
};

// `others_pass`: a run of another seed is known to pass. An error (failed precondition) if the run does not fail.
// Where `trials` stops, the result is the best so far. REQUIRES: LoneTestOf(config).
absl::StatusOr<FoundPauses> FindPauses(const RunConfig& config, bool others_pass, Trials* trials);

}  // namespace gyre
