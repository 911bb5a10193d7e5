// The plan of outages: consecutive seeds go through all pairs of a target and a kind of outage, short and long, before
// any pair is repeated. A seed finds its pairs from its number alone (docs/reference/faults.md). Plain functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/faults/fault_scheduler.h"

namespace gyre {

struct PlannedOutage {
  std::string name;  // for people: "db refused long"
  NodeNameList group;
  std::vector<const Nemesis*> kinds;  // any of these causes the outage
  bool is_long = false;
  bool is_of_dependency = false;
  bool hits_leader = true;  // otherwise another replica
};

struct OutagePlan {
  std::vector<std::string> names;  // of all pairs; empty if the system has neither dependencies nor replicas
  // The pairs of this seed.
  std::optional<PlannedOutage> short_outage = {};
  std::optional<PlannedOutage> long_outage = {};
};

// Only odd seeds have pairs of a cluster, because a sweep gives many even seeds another schedule.
OutagePlan PlanOutages(uint64_t seed, const EpisodeConfig& config, const SystemView& view);

// A fault of that kind against `node`, with details that suit the outage.
Fault DrawPlannedFault(const PlannedOutage& outage, const Nemesis& kind, const std::string& node,
                       const EpisodeConfig& config, Draw& draw);

}  // namespace gyre
