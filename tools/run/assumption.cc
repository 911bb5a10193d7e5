#include "tools/run/assumption.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "sim/faults/active_faults.h"
#include "sim/faults/fault_names.h"
#include "tools/base/json_fields.h"
#include "tools/run/start_crash.h"

namespace gyre {

static void ListFields(Assumption& of, auto visit) {
  visit("fault", of.fault), visit("node", of.node), visit("jump_ns", of.jump_ns), visit("limit_ns", of.limit_ns);
}

namespace {

constexpr char kClocksField[] = "clocks";

bool IsDrawnOptional(const Fault& fault, const RunConfig& config) {
  const Nemesis& nemesis = NemesisOf(fault);
  return nemesis.is_optional && IsBeginning(fault) && std::ranges::count(config.nemesis.faults, nemesis.name) > 0 &&
         std::ranges::count(config.faults_by_hand, fault) == 0;
}

// A jump and a strobe have their size in the first field. A drift has no size.
const Json* JumpIn(const Json& clock) { return clock.Find("jump") ? clock.Find("jump") : clock.Find("strobe"); }

void LimitClock(const Assumption& assumption, Fault* fault) {
  Json clocks = *fault->details.Find(kClocksField);
  for (auto& [node, clock] : clocks.AsObject()) {
    for (auto& [name, size] : clock.AsObject()) {
      if (node != assumption.node || &size != JumpIn(clock)) continue;
      size = std::clamp(size.AsInt(), -assumption.limit_ns, assumption.limit_ns);
    }
  }
  if (assumption.limit_ns == 0) {
    std::erase_if(clocks.AsObject(), [&](const Json::Member& clock) { return clock.first == assumption.node; });
  }
  fault->details.Set(kClocksField, std::move(clocks));
}

void Grant(const Assumption& assumption, RunConfig* config) {
  if (assumption.fault == kStartCrashFault) return config->start_crash.clear();
  const Nemesis& restart = NemesisOf(nemesis_name::kRestart);
  std::set<std::string> open;  // the ids of the faults that have become restarts
  for (Fault& fault : config->faults) {
    if (NemesisOf(fault).name != assumption.fault) continue;
    if (!IsBeginning(fault)) {
      if (open.erase(fault.id) > 0) fault.f = restart.end.f;
    } else if (!IsDrawnOptional(fault, *config) || !NamesNode({fault}, assumption.node)) {
      continue;
    } else if (NemesisOf(fault).changes_address) {
      fault.f = restart.begin.f;
      open.insert(fault.id);
    } else {
      LimitClock(assumption, &fault);
    }
  }
}

}  // namespace

Assumptions AssumptionsBrokenBy(const RunConfig& config) {
  Assumptions all;
  if (const std::optional<StartCrash> start = StartCrashOf(config)) all.push_back({kStartCrashFault, start->node});
  for (const Fault& fault : config.faults) {
    if (!IsDrawnOptional(fault, config)) continue;
    const std::string name = NemesisOf(fault).name;
    for (const std::string& node : TargetsOf(fault, NodeNames(config.nodes))) {
      auto same = std::ranges::find_if(all, [&](auto& each) { return each.fault == name && each.node == node; });
      if (same == all.end()) same = all.insert(same, {name, node});
      const Json* clocks = fault.details.Find(kClocksField);
      if (const Json* jump = clocks == nullptr ? nullptr : JumpIn(*clocks->Find(node))) {
        same->jump_ns = std::max(same->jump_ns, std::abs(jump->AsInt()));
      }
    }
  }
  return all;
}

RunConfig Granting(RunConfig config, const Assumptions& assumptions) {
  for (const Assumption& assumption : assumptions) Grant(assumption, &config);
  return config;
}

std::vector<int64_t> LimitsBelow(int64_t jump_ns) {
  std::vector<int64_t> limits;
  for (const int64_t seconds : {86400, 3600, 60, 1}) {
    if (Seconds(seconds).ns() < jump_ns) limits.push_back(Seconds(seconds).ns());
  }
  return limits;
}

Json ToJson(const Assumptions& assumptions) {
  Json::Array list;
  for (const Assumption& each : assumptions) list.push_back(EncodeFields(each));
  return list;
}

Assumptions AssumptionsFromJson(const Json* json) {
  Assumptions assumptions;
  if (json == nullptr || !json->is_array()) return assumptions;
  for (const Json& each : json->AsArray()) {
    if (std::string wrong; !DecodeFields(each, &assumptions.emplace_back(), &wrong)) return {};
  }
  return assumptions;
}

}  // namespace gyre
