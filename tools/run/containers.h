// Containers as the nodes of a run: where their images are, and in which order they start.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/simulation_config.h"
#include "tools/run/config.h"

namespace gyre {

// Finds the files of each container's image on this machine. The error names the first image that is missing, and what
// helps. Puts the process into a user namespace, in which it can have the image's users. REQUIRES: one thread.
absl::Status FindImages(std::vector<NodeSpec>* nodes);

// Starts each container when those that it depends on are so far, and all other nodes when each container is ready.
// Then comes the workload's own setup.
std::vector<SetupRequest> SetupWithContainers(const RunConfig& config, std::vector<SetupRequest> workload);

// Whether the node is one of those under test: it is no client and no job that ends before others start, holds no
// tests, and is not spared from all faults.
bool IsTested(const RunConfig& config, const NodeConfig& node);

// The nodes that a nemesis may befall: those under test whose labels do not spare them from it, and those that
// --fault-targets names.
std::vector<std::string> StruckBy(std::string_view nemesis, const RunConfig& config);

// For a run whose only client is the test of --client.
void DisableTestCommands(RunConfig* config);

}  // namespace gyre
