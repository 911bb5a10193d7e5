// Rolling upgrades: nodes start with the version of --upgrade-from, and a fault switches each node to the version that
// the other options name. So a replay or `git bisect run` tests today's code against a fixed old version. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/run/config.h"

namespace gyre {

// The names of `old_nodes`. A service comes after its dependencies, and the seed decides the rest.
std::vector<std::string> UpgradeOrderOf(const RunConfig& config);

// The nodes as they first start, with their unpacked images and their upgrades.
absl::StatusOr<std::vector<NodeSpec>> StartingNodesOf(const RunConfig& config);

}  // namespace gyre
