// Explains a failure by its pauses, for `gyre run`, `bisect` and `shrink`. One thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/search/cause/cause.h"
#include "tools/search/pauses.h"
#include "tools/search/trials.h"

namespace gyre {

struct PauseCauseRequest {
  SearchOptions search;
  std::string store;
  OtherSeeds others = {};
  std::optional<FailureGate> failure = {};  // to explain; by default the run's first failure
  Duration late = {};                       // the user's --late, if the run may have a smaller one
};

struct StoredCause {
  Cause cause;
  std::string digest;               // of the given run, when it was repeated
  absl::StatusOr<std::string> run;  // its directory
  std::string advice;               // how to continue an unfinished search; otherwise empty
  size_t pauses = 0;                // that are left, with the decisions about the machine
  RunConfig smallest = {};          // the stored run
  std::string warning = {};         // a line about source text that is newer than its binary; may be empty
  std::string alone = {};           // a line with the command that runs only the failed test; may be empty
};

// Finds the pauses that trigger the failure, and stores a run with only those pauses as the latest run. The errors are
// those of FindPauses.
absl::StatusOr<StoredCause> FindPauseCause(const RunConfig& config, const PauseCauseRequest& request,
                                           const Console& console);

// Returns the error of `found`, or of storing its run.
absl::Status PrintPauseCause(const absl::StatusOr<StoredCause>& found, const std::string& store,
                             const Console& console);

}  // namespace gyre
