// Inspects the nodes of a replay that `--until` has stopped. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/host.h"

namespace gyre {

// Lists each node with the path of its files, and its processes with the command that attaches a debugger.
std::string DescribeStoppedNodes(const std::vector<StandingProcess>& processes);

// Runs a shell command with the node's files, working directory and environment, and with gyre's stdin and stdout.
// Returns its exit status.
absl::StatusOr<int> RunInStoppedNode(const std::vector<StandingProcess>& processes, const std::string& node,
                                     const std::string& command);

}  // namespace gyre
