// Makes the script of a finished run, and checks that a built-in workload accepts a script. Pure functions.
#pragma once

#include <cstddef>

#include "absl/status/status.h"
#include "workloads/registry.h"

namespace gyre {

// In a script up to this size, each operation matters. A larger script is a steady load.
inline constexpr size_t kMaxOrderedOperations = 24;

// `main` is from Recording. REQUIRES: `scripting` is not kNever.
Script ScriptOf(std::vector<ScriptedOp> main, const SimulationResult& simulation, Workload::Scripting scripting);

// The clients of built-in workloads trust their operations, but a user may edit a script. So each operation must have
// the name and the types of one that the generator makes.
absl::Status CheckScriptFits(const Script& script, const WorkloadRow& row);

}  // namespace gyre
