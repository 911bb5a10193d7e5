// Containers as the nodes of a run: where their images are, and in which order they start.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/loop/simulation_config.h"
#include "tools/run/config.h"

namespace gyre {

// Finds the files of each container's image on this machine. An error names the first missing image and the fix. Moves
// the process into a user namespace that can map the image's users. REQUIRES: one thread.
absl::Status FindImages(std::vector<NodeSpec>* nodes);

// Starts each container once its dependencies are met, and all other nodes once every container is ready. The
// workload's own setup follows.
std::vector<SetupRequest> SetupWithContainers(const RunConfig& config, std::vector<SetupRequest> workload);

// Whether the node is under test. Clients, setup jobs, containers with tests, and containers excluded from all faults
// are not.
bool IsTested(const RunConfig& config, const NodeConfig& node);

// The nodes that a nemesis may target: nodes under test that no label excludes, and nodes named by --fault-targets.
std::vector<std::string> StruckBy(std::string_view nemesis, const RunConfig& config);

// For a run whose only client is the test of --client.
void DisableTestCommands(RunConfig* config);

}  // namespace gyre
