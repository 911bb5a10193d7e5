// `-w PROGRAM` and `--properties PROGRAM` on the command line. Errors are escaped for a terminal. One thread.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "tools/resolve/run_options.h"
#include "workloads/program.h"

namespace gyre {

// Whether the argument of -w is a command and not the name of a built-in workload or checker.
bool IsWorkloadCommand(const std::string& typed);

// Adds the workload's node, and names the run after the program. REQUIRES: all other nodes are resolved.
absl::Status ResolveWorkloadProgram(const std::string& store, OtherWords* words, RunOptions* options);

// Does nothing if `typed` is empty.
absl::Status ResolveProperties(const std::string& typed, std::vector<std::string>* notes, RunConfig* run);

// For `gyre check -w COMMAND`.
absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartWorkloadCommand(const std::string& typed);

}  // namespace gyre
