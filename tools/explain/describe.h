// Adds sentences to the facts of a finished run. Searches skip this step: they only compare facts. One thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "tools/run/run.h"
#include "tools/search/trial.h"

namespace gyre {

// Sets `text` and `leak`, and completes `results` to the content of results.json. If `directory` has the run's journal,
// the first anomaly also gets the cause that the messages show.
void Describe(const RunConfig& config, const std::string& directory, RunResult* result);

// Run, then Describe.
absl::StatusOr<RunResult> RunAndDescribe(const RunConfig& config, const RunSurroundings& surroundings);

// The FailureLocator of `gyre bisect`: the search targets the operations that the failure's story shows.
FailureLocation LocateFailure(const RunConfig& config, const RunResult& result, const Anomaly* anomaly);

}  // namespace gyre
