// `--serve COMMAND`: an ordinary server as each node. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/run/config.h"

namespace gyre {

// Whether the node runs such a server.
bool IsServed(const RunConfig& config, const NodeConfig& node);

// The node's program, with its placeholders replaced and with GYRE_NODE and the related environment variables.
Program ServedProgramOf(const RunConfig& config, const NodeConfig& node);

}  // namespace gyre
