#include "tools/search/changes.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/faults/nemesis.h"
#include "tools/run/thread_schedule.h"
#include "tools/trace/faults.h"
#include "workloads/program_load.h"
#include "workloads/scripts.h"

namespace gyre {

RunConfig WithOverrides(RunConfig config, std::string_view kind, const std::vector<Decision>& overrides) {
  std::erase_if(config.overrides, [&](const Decision& each) { return each.kind == kind; });
  config.overrides.insert(config.overrides.end(), overrides.begin(), overrides.end());
  return config;
}

RunConfig WithPauses(RunConfig config, const std::vector<Pause>& pauses) {
  const auto clear = [&](std::string_view kind) {
    config = WithOverrides(std::move(config), kind, {{std::string(kind), kAnyKey, 0, 0}});
  };
  std::ranges::for_each(kPauseKinds, clear);
  if (HasNode(config, &NodeTraits::creates_containers)) std::ranges::for_each(kDisturbanceKinds, clear);
  for (const Pause& pause : pauses) config.overrides.insert(config.overrides.end(), pause.begin(), pause.end());
  return config;
}

RunConfig WithMachine(RunConfig config, std::vector<Decision> decisions) {
  if (!MachineChoiceOf(config).has_value()) return config;
  decisions.insert(decisions.begin(), {std::string(kMachineKind), kAnyKey, 0, 0});
  return WithOverrides(std::move(config), kMachineKind, decisions);
}

RunConfig PlainRun(const RunConfig& config) { return WithMachine(WithPauses(config, {}), {}); }

RunConfig WithoutPauseSchedule(RunConfig config) {
  config.thread_schedule = "fifo";
  config.late = kUsualLate;
  std::erase_if(config.overrides, [](const Decision& each) {
    return IsOfPause(each.kind) || each.kind == kAimedSiteKind || each.kind == kMachineKind;
  });
  return config;
}

RunConfig WithPausesOnAllNodes(RunConfig config) {
  std::set<std::pair<std::string, std::string>> added;
  for (Decision& each : std::exchange(config.overrides, {})) {
    const std::optional<BriefPauseKey> key = BriefPauseKeyOf(config, each);
    if (!key.has_value()) config.overrides.push_back(each);
    for (uint64_t node = 0; key.has_value() && node < config.nodes.size(); ++node) {
      each.key = HexKeyOf(BriefPauseKey{key->window, node, key->site}.value());
      if (added.emplace(each.kind, each.key).second) config.overrides.push_back(each);
    }
  }
  return config;
}

bool IsReduced(const RunConfig& config) {
  return HasShortScript(config) || std::ranges::count(config.overrides, kAnyKey, &Decision::key) > 0;
}

bool HasShortScript(const RunConfig& config) {
  return config.script && config.script->main.size() <= kMaxOrderedOperations;
}

bool HasUsersTest(const RunConfig& config) {
  return config.workload == kCommandsWorkload || HasNode(config, &NodeTraits::paces_itself);
}

std::vector<Decision> DelaysOfStart(const Trial& trial) {
  std::vector<Decision> delays;
  for (const TakenDecision& taken : trial.decisions) {
    const bool is_of_start = trial.summary.packets > 0 && Instant(taken.decision.at) < trial.main_start;
    if (is_of_start && taken.decision.kind == kDelay) delays.push_back(taken.decision);
  }
  return delays;
}

bool IsChance(const Decision& decision) {
  return decision.kind != kOperationKind && decision.kind != kClientKind && decision.kind != kDrawKind &&
         decision.kind != "reseed";
}

RunConfig Reseeded(const RunConfig& base, const Trial& run, Instant from, uint64_t seed) {
  RunConfig config = base;
  std::map<std::pair<std::string, std::string>, int64_t> taken;  // when
  for (const TakenDecision& named : run.decisions) {
    taken[{named.decision.kind, named.decision.key}] = named.decision.at;
  }
  std::erase_if(config.overrides, [&](const Decision& each) {
    const auto found = taken.find({each.kind, each.key});
    return IsChance(each) && found != taken.end() && found->second >= from.ns();
  });
  config.overrides.push_back({"reseed", "", static_cast<int64_t>(seed), from.ns()});
  return config;
}

}  // namespace gyre
