#include "tools/search/steps.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/clients/recovery.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

// [key, value], as in lin-kv; micro-operations [f, key, value]; or the "key" of a workload program's operation.
std::vector<std::string> KeysOf(const Json& value) {
  if (const Json* key = value.Find("key")) return {key->Dump()};
  std::vector<std::string> keys;
  if (!value.is_array() || value.AsArray().empty()) return keys;
  if (!value.AsArray()[0].is_array()) return {value.AsArray()[0].Dump()};
  for (const Json& each : value.AsArray()) {
    if (each.is_array() && each.AsArray().size() > 1) keys.push_back(each.AsArray()[1].Dump());
  }
  return keys;
}

std::string DecisionKeyOf(const ScriptedOp& op) { return HexKeyOf(KeyOfOperation(kScriptPath, op.id)); }

// A step has the acts of one slot, from a beginning to the next beginning that follows an end.
Steps FaultsOf(const RunConfig& config) {
  Steps steps;
  std::map<std::pair<std::string, std::string>, size_t> latest;  // by nemesis and id
  for (const Fault& fault : config.faults) {
    const auto [slot, is_new] = latest.try_emplace({NemesisOf(fault).name, fault.id}, steps.size());
    if (is_new || (IsBeginning(fault) && !IsBeginning(steps[slot->second].acts.back()))) {
      slot->second = steps.size();
      steps.push_back({.from = fault.at, .name = NemesisOf(fault).name});
    }
    steps[slot->second].acts.push_back(fault);
    steps[slot->second].to = IsBeginning(fault) ? std::max(fault.at, config.time_limit) : fault.at;
  }
  return steps;
}

void MarkRelated(Steps* steps) {
  std::set<std::string> keys;
  for (const RunStep& step : *steps) {
    if (step.is_witness) keys.insert(step.keys.begin(), step.keys.end());
  }
  for (RunStep& step : *steps) {
    step.is_related = keys.empty() || step.keys.empty() ||
                      std::ranges::any_of(step.keys, [&](const std::string& key) { return keys.contains(key); });
  }
}

// A system fails to recover only if it once worked. The last success of the kind of operation that stopped first also
// marks the time of the damage.
void MarkLastSuccess(Steps* steps) {
  std::map<std::string, RunStep*> last;
  for (RunStep& step : *steps) {
    if (step.is_main_operation() && step.outcome == OpType::kOk) last[step.name] = &step;
  }
  if (!last.empty())
    std::ranges::min_element(last, {}, [](const auto& each) { return each.second->from; })->second->is_witness = true;
}

// Some test commands must never overlap, so each waits for those that had completed before it.
std::vector<ScriptedOp> ScriptedOpsOf(const Steps& steps, bool is_ordered) {
  std::vector<ScriptedOp> ops;
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    if (!step->op.has_value()) continue;
    ScriptedOp& op = ops.emplace_back(*step->op);
    op.at = step->from;
    op.client = step->client;
    op.outcome = step->outcome;
    op.overlaps.reset();
    // An operation that waited for its client may have been overtaken.
    if (ops.size() > 1) op.id = std::max(op.id, ops[ops.size() - 2].id + 1);
    if (!is_ordered) continue;
    const auto end = std::ranges::lower_bound(step + 1, steps.end(), step->to, {}, &RunStep::from);
    op.overlaps = std::count_if(step + 1, end, [](const RunStep& later) { return later.op.has_value(); });
  }
  std::map<uint64_t, uint64_t> ids;
  auto op = ops.begin();
  for (const RunStep& step : steps) {
    if (!step.op.has_value()) continue;
    ids.emplace(step.op->id, op->id);
    for (ResultLink& link : (op++)->follows) link.operation = ids.at(link.operation);
  }
  return ops;
}

// A run with fewer final operations could fail on a correct system too, so they are not steps that a pass may remove.
bool KeepsFinalPhase(const RunConfig& config, const Trial& trial) {
  return trial.needs_final_phase && config.script.has_value();
}

}  // namespace

Steps StepsOf(const RunConfig& config, const Trial& trial) {
  Steps steps = FaultsOf(config);
  std::map<std::string, const ScriptedOp*> played;
  for (size_t i = 0; config.script && i < config.script->main.size(); ++i) {
    played[DecisionKeyOf(config.script->main[i])] = &config.script->main[i];
  }
  size_t recorded = 0;
  for (const TakenDecision& taken : trial.decisions) {
    if (!taken.operation.has_value() || taken.operation->from < trial.main_start) continue;
    const Operation& op = *taken.operation;
    RunStep& step =
        steps.emplace_back(RunStep{op.from - trial.main_start, op.to - trial.main_start, std::string(op.name())});
    step.decision = taken.decision.key;
    step.client = static_cast<uint32_t>(op.process.value()) % config.concurrency;
    step.outcome = op.end;
    step.keys = KeysOf(*op.asked);
    step.is_witness = std::ranges::binary_search(trial.witness.operations, PositionOf(taken));
    if (trial.scripted != nullptr) {
      if (recorded < played.size()) step.op = config.script->main[recorded++];
    } else if (played.contains(step.decision)) {
      step.op = *played[step.decision];
    }
    step.is_final = config.script ? !step.op : (*trial.history)[op.invoke].final || step.from >= config.time_limit;
  }
  MarkRelated(&steps);
  if (KeepsFinalPhase(config, trial)) std::erase_if(steps, [](const RunStep& step) { return step.is_final; });
  if (trial.summary.failure.anomaly == kNoRecovery) MarkLastSuccess(&steps);
  std::ranges::stable_sort(steps, {}, &RunStep::from);
  return steps;
}

RunConfig WithSteps(RunConfig config, const Trial& trial, Steps steps) {
  std::ranges::stable_sort(steps, {}, &RunStep::from);
  std::set<uint64_t> ids;
  for (RunStep& step : std::exchange(steps, {})) {
    const auto has_source = [&](const ResultLink& link) { return ids.contains(link.operation); };
    if (step.op && !std::ranges::all_of(step.op->follows, has_source)) continue;
    if (step.op) ids.insert(step.op->id);
    steps.push_back(std::move(step));
  }
  // Without the first override, the workload could add final operations, and the run would grow.
  std::vector<Decision> operations = {{kOperationKind, kAnyKey, 0, 0}};
  std::vector<Decision> clients;
  for (const TakenDecision& taken : trial.decisions) {
    if (Instant(taken.decision.at) >= trial.main_start) break;
    if (taken.decision.kind == kOperationKind) operations.push_back(taken.decision);
  }
  config.faults.clear();
  for (const RunStep& step : steps) {
    config.faults.insert(config.faults.end(), step.acts.begin(), step.acts.end());
    if (step.is_main_operation() && step.from >= config.time_limit) config.time_limit = NextMillisecond(step.from);
    if (step.is_fault() || step.op.has_value()) continue;
    const int64_t time = step.is_final ? 1 : std::max<int64_t>((trial.main_start + step.from).ns(), 1);
    operations.push_back({kOperationKind, step.decision, time, 0});
    clients.push_back({kClientKind, step.decision, step.client + 1, 0});
  }
  std::ranges::stable_sort(config.faults, {}, &Fault::at);
  if (config.script.has_value()) {
    config.script->main = ScriptedOpsOf(steps, config.workload == kCommandsWorkload || config.has_trials);
    for (const ScriptedOp& op : config.script->main) operations.push_back({kOperationKind, DecisionKeyOf(op), 1, 0});
  }
  if (KeepsFinalPhase(config, trial)) operations.clear();
  return WithOverrides(WithOverrides(std::move(config), kOperationKind, operations), kClientKind, clients);
}

// A user's own test fails for many reasons, and its message does not tell them apart. "The server does not answer" is
// also true of a server that never restarted. So in a run with such a test, each fault keeps its end.
RunConfig WithStepsUntil(RunConfig config, const Trial& trial, Steps steps, Duration limit) {
  std::erase_if(steps, [&](const RunStep& step) { return !step.is_final && step.from >= limit; });
  const bool keeps_ends = HasUsersTest(config);
  for (RunStep& step : steps) {
    std::erase_if(step.acts, [&](const Fault& act) {
      return act.at > limit && (IsBeginning(act) || (!keeps_ends && act.id.empty()));
    });
  }
  config.time_limit = limit;
  return WithSteps(std::move(config), trial, std::move(steps));
}

Steps Select(const Steps& steps, absl::FunctionRef<bool(const RunStep&)> is_kept) {
  Steps kept;
  std::set<uint64_t> sources;
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    if (!is_kept(*step) && !(step->op && sources.contains(step->op->id))) continue;
    for (size_t i = 0; step->op && i < step->op->follows.size(); ++i) sources.insert(step->op->follows[i].operation);
    kept.push_back(*step);
  }
  std::ranges::reverse(kept);
  return kept;
}

RunStep Moved(RunStep step, absl::FunctionRef<Duration(Duration)> moved) {
  step.from = moved(step.from);
  step.to = moved(step.to);
  for (Fault& act : step.acts) act.at = moved(act.at);
  return step;
}

RunStep Healed(RunStep step, Duration latest) {
  if (!step.is_fault()) return step;
  if (IsBeginning(step.acts.back())) {
    step.acts.push_back(Healing(step.acts, latest).back());
    step.acts.back().id = step.acts[0].id;
  }
  return Moved(std::move(step), [&](Duration time) { return std::min(time, latest); });
}

std::vector<Duration> TimesOf(const Steps& steps) {
  std::set<Duration> times;
  for (const RunStep& step : steps) {
    if (step.is_main_operation()) times.insert(step.from);
    for (const Fault& act : step.acts) times.insert(act.at);
  }
  return {times.begin(), times.end()};
}

}  // namespace gyre
