// Adds sentences to the facts of a finished run. Searches skip this step: they only compare facts. One thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "tools/run/run.h"

namespace gyre {

// Sets `text` and `leak`, and completes `results` to the content of results.json. If `directory` has the run's journal,
// the first anomaly also gets the cause that the messages show.
void Describe(const RunConfig& config, const std::string& directory, RunResult* result);

// Run, then Describe.
absl::StatusOr<RunResult> RunAndDescribe(const RunConfig& config, const RunSurroundings& surroundings);

}  // namespace gyre
