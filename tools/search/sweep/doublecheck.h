// Selects the seeds that a sweep runs twice. The choice depends only on the options and the run, not on timing.
#pragma once

#include <cstdint>

#include "tools/run/run_result.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {

enum class RunCost : uint8_t { kCheap, kExpensive };

RunCost CostOf(const RunResult& result);

// One early seed always runs twice, so that a short sweep detects a nondeterministic program too. That is the first
// seed if runs are cheap. Expensive runs wait, because a second run would delay the first failure.
// REQUIRES: the options have seeds.
bool RunsTwice(const SweepOptions& options, uint64_t seed, RunCost cost);

}  // namespace gyre
