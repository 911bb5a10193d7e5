// Explains why a user's command failed, for `gyre run`, `bisect` and `shrink`. One thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/search/cause/cause.h"
#include "tools/search/trials.h"

namespace gyre {

struct WhyLateRequest {
  SearchOptions search;
  std::string store;
  bool others_pass = false;  // a run of another seed is known to pass
};

// Finds and prints the pauses that trigger the failure. Stores a run with only those pauses as the latest run.
// REQUIRES: LoneTestOf(config).
absl::StatusOr<Cause> TellWhyLate(const RunConfig& config, const WhyLateRequest& request, const Console& console);

}  // namespace gyre
