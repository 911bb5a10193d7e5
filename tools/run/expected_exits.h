// Reads --expected-exit: the exits that a restarting service makes on purpose. Pure functions.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "tools/run/config.h"

namespace gyre {

// As in SimulationConfig. Skips what CheckExpectedExits rejects, since shrinking may remove a node.
std::set<std::pair<std::string, int64_t>> ExpectedExitsOf(const RunConfig& config);
absl::Status CheckExpectedExits(const RunConfig& config);

}  // namespace gyre
