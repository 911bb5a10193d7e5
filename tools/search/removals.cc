#include "tools/search/removals.h"

#include <algorithm>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"
#include "tools/trace/faults.h"

namespace gyre {
namespace {

bool IsOfWitness(const TakenDecision& taken, const Trial& run) {
  return std::ranges::binary_search(run.witness.operations, PositionOf(taken));
}

// Faults decide how often the workload repeats its final operations and those of the recovery check.
bool IsMainOperation(const TakenDecision& taken, const Trial& run) {
  if (!taken.operation.has_value() || taken.operation->from < run.main_start) return false;
  const Op& op = (*run.history)[taken.operation->invoke];
  return !op.final && !op.recovery;
}

}  // namespace

std::vector<Removal> RemovalsOf(const RunConfig& config, const Trial& run) {
  std::vector<Removal> all;
  for (size_t i = 0; i < config.faults.size(); ++i) {
    const Fault& fault = config.faults[i];
    const Instant at = run.main_start + fault.at;
    if (FindNemesisAct(fault.f) == nullptr || !IsBeginning(fault)) continue;
    all.push_back({at, NemesisOf(fault).noun, i, run.history ? AsApplied(fault, at, *run.history) : fault});
  }
  const auto add = [&](const TakenDecision& taken, std::string_view noun) {
    all.push_back({.at = Instant(taken.decision.at), .noun = std::string(noun), .decision = taken.decision});
  };
  const bool has_operations = IsReduced(config) && !config.has_trials;
  for (const TakenDecision& taken : run.decisions) {
    if (has_operations && IsMainOperation(taken, run) && !IsOfWitness(taken, run)) add(taken, taken.operation->name());
  }
  for (const std::string_view kind : kItemKinds) {
    if (!DefaultOf(config, kind).has_value()) continue;
    const std::string_view noun = kind == "service"  ? "stale read"
                                  : kind == "thread" ? "thread switch"
                                  : kind == "disk"   ? "disk loss"
                                                     : kind;
    for (const TakenDecision* taken : ItemsOf(config, run, kind)) add(*taken, noun);
  }
  std::ranges::stable_sort(all, std::greater(), &Removal::at);
  return all;
}

RunConfig Without(RunConfig config, const Removal& removal) {
  const Decision& decision = removal.decision;
  if (removal.fault.has_value()) {
    config.faults.erase(config.faults.begin() + static_cast<ptrdiff_t>(*removal.fault));
  } else {
    config.overrides.push_back(
        {decision.kind, decision.key, decision.kind == kDelay ? *DefaultOf(config, kDelay) : 0, 0});
  }
  return config;
}

bool PassesWithout(const Removal& removal, const RunConfig& config, const Trial& failing, const Trial& other) {
  const bool is_reduced = IsReduced(config);
  const auto is_kept = [&](const TakenDecision& own) {
    const bool needs_answer = IsOfWitness(own, failing) && AnsweredAt(own) >= 0;
    const bool is_fixed = is_reduced && IsMainOperation(own, failing) && own.decision.key != removal.decision.key;
    return (!needs_answer && !is_fixed) || std::ranges::any_of(other.decisions, [&](const TakenDecision& each) {
             if (!each.operation.has_value() || (needs_answer && AnsweredAt(each) < 0)) return false;
             // A generator draws other operations once the timing differs.
             const bool is_alike = each.operation->f == own.operation->f &&
                                   each.operation->to >= std::min(removal.at, own.operation->from);
             return is_fixed ? each.decision.key == own.decision.key : is_alike;
           });
  };
  return FailureGate::Of(failing.summary).IsAbsentFrom(other.summary) &&
         std::ranges::all_of(failing.decisions, is_kept);
}

std::string ItemName(std::string_view noun, Instant at) {
  return Concat("the ", EscapeForTerminal(noun), " at ", RoundedTime(at.ns()));
}

}  // namespace gyre
