// The coverage of a run, with the parts that need its configuration: commands, operations and replicas. Any thread.
#pragma once

#include "sim/loop/coverage.h"
#include "sim/loop/simulation.h"
#include "tools/run/config.h"

namespace gyre {

Coverage CoverageOf(const RunConfig& config, const SimulationResult& simulation);

}  // namespace gyre
