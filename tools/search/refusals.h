// Refusals: operations that a node said had failed, though they may have taken effect. Pure functions, any thread.
#pragma once

#include <cstdint>

#include "checkers/verdict.h"
#include "sim/history/op.h"
#include "tools/run/config.h"

namespace gyre {

// The position of the invocation of the last failed operation without whose certain failure the history would not have
// the anomaly; -1 if there is none. Few values are drawn, so this may be a coincidence: only a run can tell.
int64_t RefusedThatExplains(const RunConfig& config, const History& history, const Anomaly& anomaly);

}  // namespace gyre
