// The obligations of one run, from the verdicts of its checkers and from its findings. Pure functions.
#pragma once

#include <string_view>

#include "tools/run/config.h"
#include "tools/run/obligation.h"
#include "tools/run/run_result.h"

namespace gyre {

// The name of the obligation that a run must end by itself.
inline constexpr char kFinished[] = "finished";

// Only the obligations that are met have their evidence. tools/explain/describe.h words the others.
// REQUIRES: `result.results` has the verdicts of the checkers. `answers` is as in the workload's Verdict.
Obligations ObligationsOf(const RunConfig& config, const RunResult& result, int64_t answers);

// The name of the obligation that a problem concerns.
std::string_view ObligationOf(const Anomaly& anomaly);
std::string_view ObligationOf(const RunFinding& finding);

}  // namespace gyre
