#include "tools/search/changes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/base/concat.h"
#include "sim/faults/nemesis.h"
#include "tools/explain/story/evidence.h"

namespace gyre {
namespace {

constexpr char kDuplicate[] = "duplicate";
constexpr char kLoss[] = "loss";
constexpr char kService[] = "service";
constexpr char kThread[] = "thread";
constexpr char kPreempt[] = "preempt";
constexpr char kDisk[] = "disk";

// What became of a message, or what was drawn of threads and services.
struct Drawn {
  bool lost = false;
  bool of_client = false;
  int64_t value = 0;  // delay, the thread's place in its queue, instructions until it is preempted, a state's age
  std::string what = {};
  int64_t at = 0;
};
using AllDrawn = std::map<std::pair<std::string, std::string>, Drawn>;  // by kind (a message's is delay) and key

AllDrawn DrawnIn(const Trial& trial) {
  AllDrawn fates;
  for (const NamedDecision& named : trial.decisions) {
    const Decision& decision = named.decision;
    if (!IsChance(decision)) continue;
    const bool lost = decision.kind == kLoss;
    Drawn& fate = fates[{lost ? kDelay : decision.kind, decision.key}];
    fate = {lost, named.of_client, lost ? 0 : decision.value, named.what, decision.at};
  }
  return fates;
}

std::string OutcomeInWords(const std::string& kind, const Drawn& fate) {
  if (kind == kThread) return fate.value == 0 ? "in its turn" : Concat("out of turn by ", fate.value);
  if (kind == kPreempt) return fate.value == 0 ? "never" : Concat("after ", fate.value, " instructions");
  if (kind == kPauseKind) return fate.value == 0 ? "not at all" : Concat("by ", LengthInWords(Duration(fate.value)));
  if (kind == kPauseProcessKind) return fate.value == 0 ? "the thread alone" : "its whole process";
  if (kind == kPauseStepsKind) return Concat(fate.value, " instructions later");
  if (kind == kPauseAtomicsKind) return Concat(fate.value, " atomic instructions later");
  if (kind == kPauseBytecodesKind) return Concat(fate.value, " bytecodes later");
  if (kind == kDisk) return fate.value == 0 ? "nothing" : Concat("the last ", fate.value);
  if (kind == kService) return fate.value == 0 ? "the newest" : Concat("number ", fate.value);
  if (kind == kDuplicate) return fate.value == 0 ? "arrives once" : "arrives twice";
  return fate.lost ? "lost" : Concat("arrives after ", ToString(Instant(fate.value)));
}

std::string Subject(const std::string& kind, const Drawn& fate) {
  const std::string when = Concat(" at ", ToString(Instant(fate.at)));
  if (kind == kThread) return Concat("the choice of a thread", when);
  if (kind == kPreempt) return Concat("when a thread is preempted", when);
  if (kind == kPauseKind) return Concat("how late a thread is", when);
  if (kind == kPauseProcessKind) return Concat("who is late", when);
  if (IsOfPause(kind)) return Concat("where the pause of a thread begins", when);
  if (kind == kDisk) return Concat("how many unsynced changes a power failure takes", when);
  if (kind == kService) return Concat("which state a service answers from", when);
  return Concat(fate.what, ", sent", when);
}

std::vector<Decision> Overrides(const std::string& kind, const std::string& key, const Drawn& fate) {
  if (kind != kDelay) return {{kind, key, fate.value, 0}};
  if (fate.lost) return {{kLoss, key, 1, 0}};
  return {{kLoss, key, 0, 0}, {kDelay, key, fate.value, 0}};
}

Changes ByTime(Changes changes) {
  std::stable_sort(changes.begin(), changes.end(), [](const Change& a, const Change& b) { return a.at < b.at; });
  return changes;
}

}  // namespace

bool IsChance(const Decision& decision) { return decision.kind != kOperationKind && decision.kind != "reseed"; }

Changes DifferencesByChance(const Trial& run, const Trial& other) {
  const AllDrawn ours = DrawnIn(run);
  const AllDrawn theirs = DrawnIn(other);
  Changes changes;
  const auto add = [&](const std::string& kind, const std::string& key, const Drawn& from, const std::string& was,
                       const Drawn& to) {
    changes.push_back(
        {Overrides(kind, key, to), std::nullopt, Subject(kind, from), was, OutcomeInWords(kind, to), Instant(to.at)});
  };
  for (const auto& [id, fate] : theirs) {
    const auto own = ours.find(id);
    if (own == ours.end()) {
      add(id.first, id.second, fate, id.first == kDelay ? "not sent" : OutcomeInWords(id.first, Drawn()), fate);
    } else if (own->second.lost != fate.lost || own->second.value != fate.value) {
      add(id.first, id.second, own->second, OutcomeInWords(id.first, own->second), fate);
    }
  }
  for (const auto& [id, fate] : ours) {
    if (id.first == kDelay || theirs.contains(id)) continue;
    add(id.first, id.second, fate, OutcomeInWords(id.first, fate), Drawn{.at = fate.at});
  }
  return ByTime(std::move(changes));
}

Changes ChanceOtherwise(const RunConfig& config, const Trial& run) {
  Changes changes;
  for (const auto& [id, fate] : DrawnIn(run)) {
    const bool message = id.first == kDelay;
    if (message && fate.of_client) continue;
    const int64_t delay = fate.lost ? config.network.latency.ns() + config.network.jitter.ns() / 2 : 0;
    const Drawn other{.lost = message && !fate.lost, .value = message ? delay : 0};
    changes.push_back({Overrides(id.first, id.second, other), std::nullopt, Subject(id.first, fate),
                       OutcomeInWords(id.first, fate), OutcomeInWords(id.first, other), Instant(fate.at)});
  }
  return ByTime(std::move(changes));
}

Changes FaultsLeftOut(const RunConfig& config, const Trial& run) {
  Changes changes;
  for (size_t i = 0; i < config.faults.size(); ++i) {
    const Fault& fault = config.faults[i];
    const Instant at = run.main_start + fault.at;
    const NemesisAct* act = FindNemesisAct(fault.f);
    const std::string kind = fault.kind.empty() ? "" : Concat(" (", fault.kind, ")");
    const std::string words = act == nullptr ? "" : act->words(fault);
    changes.push_back({{},
                       i,
                       Concat("the fault ", fault.f, kind, words.empty() ? "" : ": ", words, ", at ", ToString(at)),
                       "happens",
                       "does not",
                       at});
  }
  return ByTime(std::move(changes));
}

Changes BeginningsLeftOut(const RunConfig& config, const Trial& run) {
  Changes changes = FaultsLeftOut(config, run);
  std::erase_if(changes, [&](const Change& change) {
    const NemesisAct* act = FindNemesisAct(config.faults[*change.fault].f);
    return act != nullptr && act == &NemesisOf(*act).end;
  });
  return changes;
}

Changes OperationsLeftOut(const Trial& run) {
  Changes changes;
  for (const NamedDecision& named : run.decisions) {
    const Decision& decision = named.decision;
    if (decision.kind != kOperationKind || decision.value == 0) continue;
    changes.push_back({{{decision.kind, decision.key, 0, 0}},
                       std::nullopt,
                       named.what,
                       "invoked",
                       "not invoked",
                       Instant(decision.at)});
  }
  return ByTime(std::move(changes));
}

RunConfig Reseeded(const RunConfig& base, const Trial& run, Instant from, uint64_t seed) {
  RunConfig config = base;
  std::map<std::pair<std::string, std::string>, int64_t> taken;  // when
  for (const NamedDecision& named : run.decisions) {
    taken[{named.decision.kind, named.decision.key}] = named.decision.at;
  }
  std::erase_if(config.overrides, [&](const Decision& each) {
    const auto found = taken.find({each.kind, each.key});
    return IsChance(each) && found != taken.end() && found->second >= from.ns();
  });
  config.overrides.push_back({"reseed", "", static_cast<int64_t>(seed), from.ns()});
  return config;
}

RunConfig With(const RunConfig& config, const Changes& changes, const std::vector<size_t>& which) {
  RunConfig changed = config;
  std::vector<bool> stays(config.faults.size(), true);
  // The last override of a key counts.
  for (const size_t i : which) {
    changed.overrides.insert(changed.overrides.end(), changes[i].overrides.begin(), changes[i].overrides.end());
    if (changes[i].fault.has_value()) stays[*changes[i].fault] = false;
  }
  changed.faults.clear();
  for (size_t i = 0; i < stays.size(); ++i) {
    if (stays[i]) changed.faults.push_back(config.faults[i]);
  }
  return changed;
}

}  // namespace gyre
