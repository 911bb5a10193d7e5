// `--setup`: a command that creates a service's first files, such as initdb. It runs in a simulation of its own with a
// fixed seed, so its files are the same on each call. A process and its later children share one result. One thread.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/run/config.h"
#include "tools/run/run_result.h"

namespace gyre {

struct FinishedSetup {
  size_t node = 0;
  std::shared_ptr<const std::string> files;  // for NodeSpec::first_files
  std::vector<std::pair<std::string, std::string>> manifest;
  Json leak;
};

// An error has the last lines of the command.
absl::StatusOr<std::vector<FinishedSetup>> RunSetups(const RunConfig& config);

// The run depends on everything that its setups have read.
void ReportSetups(const std::vector<FinishedSetup>& setups, RunResult* result);

}  // namespace gyre
