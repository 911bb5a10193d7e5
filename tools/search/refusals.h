// Refusals: operations that a node said had failed, though they may have taken effect. Pure functions, any thread.
#pragma once

#include <cstdint>

#include "checkers/verdict.h"
#include "sim/history/op.h"
#include "tools/run/config.h"

namespace gyre {

// The invocation's position for the last failed operation whose definite failure the anomaly depends on, or -1 if there
// is none. Workloads use few distinct values, so this may be a coincidence that only a rerun can rule out.
int64_t RefusedThatExplains(const RunConfig& config, const History& history, const Anomaly& anomaly);

}  // namespace gyre
