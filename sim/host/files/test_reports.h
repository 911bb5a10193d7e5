// Collects the JUnit XML reports that a user's command has written. One thread: the tracer.
#pragma once

#include <string>
#include <vector>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// The contents of the reports, in the order of their paths. REQUIRES: the node's files still exist.
std::vector<std::string> ReadTestReports(const NodeState& node);

}  // namespace gyre
