// Services: nodes that run ordinary servers (NodeTraits::listens). Pure functions.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/loop/simulation_config.h"
#include "tools/run/config.h"

namespace gyre {

// Computing takes almost no virtual time, so a server needs longer only if it sleeps or waits for another node.
inline constexpr Duration kTimeToListen = Seconds(2);
inline constexpr char kViewAdvice[] =
    "To start it in a private copy of this directory, add `--files .`, or `files = [\".\"]` in gyre.toml.";

// The node's program, with its placeholders replaced and with GYRE_NODE and the related environment variables.
Program ServedProgramOf(const RunConfig& config, const NodeConfig& node);

// Whether a service waits for its turn. A single one starts at once.
inline bool StartsInOrder(const RunConfig& config) { return LastRankOf(config.nodes) > 0; }

// Adds the requests that start the servers and wait until they are ready (sim/nodes/server_node.h).
std::vector<SetupRequest> SetupWithServers(const RunConfig& config, std::vector<SetupRequest> setup);

}  // namespace gyre
