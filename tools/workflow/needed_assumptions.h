// Tests whether a failure of a sweep needs an optional fault. One thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/run/assumption.h"
#include "tools/run/summary.h"

namespace gyre {

// Returns nullopt for a run without a result.
using ExperimentRunner = std::function<std::optional<RunSummary>(const RunConfig& config)>;

// The fewest assumptions with which the run does not have `failure`. Empty if the failure is a bug, or if the
// experiments cannot tell. It costs one run for most bugs, and three to ten for an assumption.
Assumptions FindNeededAssumptions(const RunConfig& config, const Failure& failure, const ExperimentRunner& run);

// The results of those experiments by group of failures, so that a sweep makes them once for each group.
class SettledFailures {
 public:
  // `broken` are the assumptions that the run breaks. Returns nullopt if the run needs its own experiments.
  std::optional<Assumptions> Find(const std::string& group, const Assumptions& broken) const;
  void Add(const std::string& group, const Assumptions& needed);

 private:
  std::set<std::string> bugs_;
  std::multimap<std::string, Assumptions> assumed_;
};

}  // namespace gyre
