// The rules for the names of nodes.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/loop/simulation_config.h"

namespace gyre {

// Rejects a name that is empty, repeated or reserved for a client.
absl::Status CheckNodeNames(const std::vector<std::string>& names);
// The servers and the client programs, without gyre's own services.
std::vector<std::string> ProgramsIn(const SimulationConfig& config);

}  // namespace gyre
