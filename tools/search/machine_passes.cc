// Shrinker passes that reset the drawn machine of `gyre run`. A candidate with another start cannot use the snapshot of
// the runner's start, so the properties of the start are reset together, and last.
#include <algorithm>
#include <map>

#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

using MachineGroups = std::vector<std::vector<Decision>>;

bool IsOfStart(const Decision& decision) { return MachineRowOfKey(decision.key)->is_of_start; }

// The decisions of the start, or all others.
std::vector<Decision> PartOfMachine(const Shrinker& shrinker, bool of_start) {
  std::vector<Decision> part = MachineOf(shrinker.trial());
  std::erase_if(part, [&](const Decision& each) { return IsOfStart(each) != of_start; });
  return part;
}

// Drawn pauses would change with the machine, so the candidate pins them.
RunConfig WithOnly(const Shrinker& shrinker, const std::vector<Decision>& machine) {
  return WithMachine(WithPauses(shrinker.best(), PausesIn(shrinker.trial())), machine);
}

bool ResetPart(Shrinker& shrinker, bool of_start) {
  return PartOfMachine(shrinker, of_start).empty() ||
         shrinker.Try(WithOnly(shrinker, PartOfMachine(shrinker, !of_start)));
}

void ResetGroups(Shrinker& shrinker, bool of_start, bool by_property) {
  MachineGroups groups;
  std::map<std::string, size_t> places;
  for (const Decision& each : PartOfMachine(shrinker, of_start)) {
    const std::string name = by_property ? std::string(MachineRowOfKey(each.key)->name) : each.key;
    if (places.try_emplace(name, groups.size()).second) groups.emplace_back();
    groups[places[name]].push_back(each);
  }
  if (groups.size() < 2) return;
  const std::vector<Decision> others = PartOfMachine(shrinker, !of_start);
  const RunConfig base = WithOnly(shrinker, {});
  shrinker.Remove(groups, std::vector<double>(groups.size(), 1.5 / static_cast<double>(groups.size() + 1)),
                  [&](const MachineGroups& kept) {
                    std::vector<Decision> machine = others;
                    for (const auto& group : kept) machine.insert(machine.end(), group.begin(), group.end());
                    return WithMachine(base, machine);
                  });
}

// A pause may only move the test to the right second or tick. Other values of the same properties do that without it.
void RedrawWithoutPauses(Shrinker& shrinker) {
  constexpr size_t kRedraws = 10;
  if (shrinker.size().pauses == 0 || shrinker.best().runner_start.loads > 0) return;
  if (PartOfMachine(shrinker, true).empty()) return;
  shrinker.Try(kRedraws, [&](size_t i) {
    std::vector<Decision> machine = MachineOf(shrinker.trial());
    for (Decision& each : machine) {
      if (Draw draw(i, each.key, 0); IsOfStart(each)) each.value = MachineRowOfKey(each.key)->draw(draw);
    }
    return WithMachine(WithPauses(shrinker.best(), {}), machine);
  });
}

}  // namespace

std::vector<Decision> MachineOf(const Trial& trial) {
  std::vector<Decision> machine;
  for (const TakenDecision& taken : trial.decisions) {
    if (taken.decision.kind == kMachineKind) machine.push_back(taken.decision);
  }
  return machine;
}

void ResetProperties(Shrinker& shrinker) {
  if (MachineOf(shrinker.trial()).empty()) return;
  if (shrinker.best().runner_start.loads == 0) ResetPart(shrinker, true);
  const RunConfig pinned = WithOnly(shrinker, MachineOf(shrinker.trial()));
  const RunConfig reset = WithOnly(shrinker, PartOfMachine(shrinker, true));
  shrinker.TryAll({WithPauses(reset, {}), WithPauses(pinned, {}), reset, pinned});
  ResetGroups(shrinker, false, true);
}

void ResetMachine(Shrinker& shrinker) {
  for (const bool of_start : {false, true}) {
    if (ResetPart(shrinker, of_start)) continue;
    for (const bool by_property : {true, false}) ResetGroups(shrinker, of_start, by_property);
  }
  RedrawWithoutPauses(shrinker);
}

}  // namespace gyre
