// Passes a LineReport from the process of one run to its parent, and writes it as lcov. Any thread.
#pragma once

#include <string>

#include "sim/base/json.h"
#include "sim/host/source/line_report.h"
#include "tools/run/config.h"

namespace gyre {

// The part of `now` that `before` lacks, for MergeLines.
Json NewLines(const LineReport& before, const LineReport& now);
void MergeLines(const Json& added, LineReport* report);

// Replaces paths in a node's directory or in a container's bind mount with the paths on this machine.
LineReport WithHostPaths(LineReport report, const RunConfig& config);
// A tracefile, as in geninfo(1). The count of a reached line is 1.
std::string ToLcov(const LineReport& report);

}  // namespace gyre
