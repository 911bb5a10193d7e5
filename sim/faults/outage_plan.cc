#include "sim/faults/outage_plan.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/faults/aimed_faults.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/long_outage.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

using Outages = std::vector<PlannedOutage>;

// An outage of a dependency, as its dependents see it.
struct OutageKind {
  const char* name;
  std::vector<std::string_view> nemeses;
};

Outages OutagesOfDependencies(bool is_long, const EpisodeConfig& config, const SystemView& view) {
  std::vector<OutageKind> symptoms = {{"refused", {nemesis_name::kKill, nemesis_name::kRestart}},
                                      {"silent", {nemesis_name::kPartition, nemesis_name::kPause}},
                                      {"reset", {nemesis_name::kReset}},
                                      {"slow", {nemesis_name::kLag}}};
  // A seed's two outages differ.
  if (!is_long) std::rotate(symptoms.begin(), symptoms.begin() + 2, symptoms.end());
  Outages outages;
  for (const OutageKind& symptom : symptoms) {
    for (const NodeNameList& group : config.groups) {
      std::vector<const Nemesis*> kinds = UsableKinds(config);
      std::erase_if(kinds, [&](const Nemesis* kind) {
        return std::ranges::count(symptom.nemeses, kind->name) == 0 || CandidatesIn(group, *kind, config).empty();
      });
      if (kinds.empty() || DependentsOf(group, config, view).empty()) continue;
      outages.push_back(
          {Concat(group[0], " ", symptom.name, is_long ? " long" : " short"), group, kinds, is_long, true});
    }
  }
  return outages;
}

// Replicas differ only in their roles, and another node leads in each run. So the targets are roles, and not names.
Outages OutagesOfClusters(bool is_long, const EpisodeConfig& config, const SystemView& view) {
  Outages outages;
  if (is_long && LongestOutageOf(config) <= kLongestOrdinaryHold) return outages;
  std::vector<const Nemesis*> kinds = UsableKinds(config);
  const auto acts_late = [](const Nemesis* kind) {
    return kind->is_outage || kind == &NemesisOf(nemesis_name::kClock);
  };
  if (is_long && std::ranges::any_of(kinds, acts_late)) std::erase_if(kinds, std::not_fn(acts_late));
  for (const bool hits_leader : {true, false}) {
    for (const Nemesis* kind : kinds) {
      for (const NodeNameList& group : config.groups) {
        if (group.size() == 1 || AffectedIn(group, *kind, config, view).empty() ||
            (!hits_leader && HasTarget(config, kLeaders)))
          continue;
        const std::string name = Concat(config.groups.size() > 1 ? group[0] + "'s " : "",
                                        hits_leader ? "leader " : "replica ", kind->name, is_long ? " long" : " short");
        outages.push_back({name, group, {kind}, is_long, false, hits_leader});
      }
    }
  }
  return outages;
}

}  // namespace

// With dependencies, two of three seeds have their pairs. The third has those of the clusters, or only random faults.
OutagePlan PlanOutages(uint64_t seed, const EpisodeConfig& config, const SystemView& view) {
  OutagePlan plan;
  for (const bool is_long : {false, true}) {
    const Outages of_dependencies = OutagesOfDependencies(is_long, config, view);
    const Outages of_clusters = OutagesOfClusters(is_long, config, view);
    for (const Outages* outages : {&of_dependencies, &of_clusters}) {
      for (const PlannedOutage& outage : *outages) plan.names.push_back(outage.name);
    }
    const auto take = [&](const Outages& outages, uint64_t turn) {
      if (!outages.empty()) (is_long ? plan.long_outage : plan.short_outage) = outages[turn % outages.size()];
    };
    if (!of_dependencies.empty()) {
      seed % 3 == 0 ? take(of_clusters, seed / 3 - 1) : take(of_dependencies, seed - seed / 3 - 1);
    } else if (const uint64_t odd = seed / 2; seed % 2 == 1 && (!is_long || odd % 3 != 0)) {
      take(of_clusters, is_long ? odd - odd / 3 - 1 : odd);
    }
  }
  return plan;
}

Fault DrawPlannedFault(const PlannedOutage& outage, const Nemesis& kind, const std::string& node,
                       const EpisodeConfig& config, Draw& draw) {
  Fault fault = DrawAimedFault(kind, CandidatesIn(outage.group, kind, config), node, config, draw);
  const std::string_view name = kind.name;
  const Json nodes = Json::Array{Json(node)};
  const auto magnitude = [&](Duration least, Duration most) { return DrawMagnitude(least.ns(), most.ns(), draw); };
  if (name == nemesis_name::kClock && outage.is_long) {
    // A long clock error is also a large one. Most expiry bugs need a clock that is ahead.
    const Duration largest = config.options.largest_jump.value_or(kYear * 10);
    const int64_t jump = largest > Seconds(600) ? magnitude(Seconds(600), largest) : largest.ns();
    fault.details.Set("clocks",
                      Json::ObjectOf({{node, Json::ObjectOf({{"jump", draw.Below(4) == 0 ? -jump : jump}})}}));
  }
  const bool is_whole = outage.is_of_dependency || (outage.is_long && draw.Below(2) == 0);
  if (name == nemesis_name::kPartition && is_whole && config.options.partition_kinds.empty())
    Isolate(node, config, &fault);
  if (!outage.is_of_dependency) return fault;
  if (name == nemesis_name::kKill)
    fault.details = Json::ObjectOf({{kNodes, nodes}});  // an idle node reaches no crash point
  if (name == nemesis_name::kReset) {
    fault.details = Json::ObjectOf({{kNodes, nodes}, {"cuts", DrawCuts(draw)}});
    if (outage.is_long) fault.details.Set("every", magnitude(Milliseconds(500), Seconds(8)));
  }
  if (name == nemesis_name::kLag) {
    const int64_t by = outage.is_long ? magnitude(Seconds(1), Seconds(16)) : magnitude(Milliseconds(200), Seconds(2));
    fault.details = Json::ObjectOf({{kNodes, nodes}, {"way", *fault.details.Find("way")}, {"by", by}});
  }
  return fault;
}

}  // namespace gyre
