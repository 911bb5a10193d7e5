// Explains a failure of `gyre run` with only the failed test, if the whole command makes that hard. One thread.
#pragma once

#include "absl/status/statusor.h"
#include "tools/workflow/pause_cause.h"

namespace gyre {

// Like FindPauseCause(failing), within the same time budget. The cause may be that of a run in which the same test
// fails alone. `failing` is the `command` with a seed, and `run` is its result. The digest is that of `failing`.
// REQUIRES: the request has a failure.
absl::StatusOr<StoredCause> FindWhyTestFails(const RunConfig& command, const RunConfig& failing, const RunSummary& run,
                                             const PauseCauseRequest& request, const Console& console);

}  // namespace gyre
