// The figures of a run that Maelstrom reports, and the limits that a test states for them with --at-most
// (docs/reference/sweeps.md#figures). Pure functions.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "checkers/verdict.h"
#include "sim/loop/simulation.h"
#include "tools/run/config.h"

namespace gyre {

// Also the name of the obligation, and of the verdict in a run's results.
inline constexpr char kLimitsCheck[] = "limits";
inline constexpr char kLimitExceeded[] = "limit-exceeded";

struct FigureKind {
  std::string_view name;
  std::string_view unit;     // with its space
  bool is_cost;              // a higher value is worse, and --at-most takes it
  std::string_view needs;    // of a run that has it
  std::string_view path[3];  // of its field in a run's results
};
inline constexpr FigureKind kFigureKinds[] = {
    {"msgs-per-op", "", true, "nodes that speak JSON lines", {"net", "servers", "msgs-per-op"}},
    {"median-stable-latency", " ms", true, "broadcast or g-set", {"workload", "stable-latencies", "0.5"}},
    {"max-stable-latency", " ms", true, "broadcast or g-set", {"workload", "stable-latencies", "1"}},
    {"availability", "", false, "", {"availability", "ok-fraction"}},
};

using Figures = std::map<std::string, double>;  // by name

// Empty for a run that ended early, and for one that a search has changed. Neither has the load of its test.
Figures FiguresOf(const RunConfig& config, const SimulationResult& simulation, const Json& results);

// Whether the run has limits, and the load for which they were stated.
bool ChecksLimits(const RunConfig& config);
// Unknown if the run lacks a figure that has a limit. The details have the obligation's `evidence`.
Verdict CheckLimits(const RunConfig& config, const Figures& figures);

// "12.34", with at most two decimals.
std::string FigureText(double value);

}  // namespace gyre
