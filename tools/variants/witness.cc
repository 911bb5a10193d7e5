// A fix may refuse a saved operation, under a fault or because the bug no longer allows it. So any later success of the
// same kind counts.
#include "tools/variants/witness.h"

#include <algorithm>
#include <map>
#include <set>

#include "sim/base/concat.h"
#include "tools/run/first_problem.h"
#include "tools/run/run_events.h"

namespace gyre {
namespace {

constexpr char kShapesKey[] = "/events";
constexpr char kLabelsKey[] = "/labels";

void AddResultFields(const Json& json, std::set<std::string>* names) {
  constexpr size_t kMaxNames = 1000;
  for (size_t i = 0; json.is_array() && i < json.AsArray().size(); ++i) AddResultFields(json.AsArray()[i], names);
  for (size_t i = 0; json.is_object() && i < json.AsObject().size() && names->size() < kMaxNames; ++i) {
    names->insert(json.AsObject()[i].first);
    AddResultFields(json.AsObject()[i].second, names);
  }
}

}  // namespace

Json SuccessesOf(const RunResult& result) {
  const History& history = result.simulation.history;
  std::map<std::string_view, std::pair<bool, std::set<std::string>>> kinds;
  const size_t first_fault = FirstFaultIn(history);
  for (size_t i = 0; i < history.size(); ++i) {
    if (history[i].type != OpType::kOk) continue;
    auto& [after_fault, fields] = kinds[StepNameOf(history[i])];
    after_fault = after_fault || history.pair(i) > first_fault;
    AddResultFields(history[i].value, &fields);
  }
  kinds[kShapesKey].second = result.event_shapes;
  Json::Object all;
  for (const auto& [f, seen] : kinds)
    all.emplace_back(f, Json::Array{seen.first, Json::Array(seen.second.begin(), seen.second.end())});
  Json::Object labels;
  for (const AssertionSeen& seen : result.simulation.coverage.assertions) {
    if (seen.kind == kRequiredLabel) labels.emplace_back(seen.message, seen.met);
  }
  all.emplace_back(kLabelsKey, std::move(labels));
  return all;
}

WitnessCheck::WitnessCheck(const Failure& saved, const RunConfig& scenario)
    : steps_(saved.witness), is_of_events_(!saved.events.empty()), events_(saved.events), saved_labels_(saved.labels) {
  const std::vector<ScriptedOp> ops = scenario.script.value_or(Script()).main;
  for (const ScriptedOp& op : ops) {
    if (std::ranges::count(steps_, op.f, &WitnessStep::f) == 0) continue;
    for (const ResultLink& link : op.follows) {
      const auto source = std::ranges::lower_bound(ops, link.operation, {}, &ScriptedOp::id);
      if (source == ops.end() || link.result.empty() || !link.result.back().is_string()) continue;
      fields_.push_back({source->f, link.result.back().AsString(), op.f});
    }
  }
}

void WitnessCheck::Add(const Json& successes) {
  const auto has = [&](const std::string& f, const std::string& name) {
    const Json* seen = successes.Find(f);
    return seen != nullptr && std::ranges::count(seen->AsArray()[1].AsArray(), Json(name)) > 0;
  };
  if (const Json* labels = is_of_events_ ? successes.Find(kLabelsKey) : nullptr) {
    for (const auto& [name, is_met] : labels->AsObject()) labels_[name] |= is_met.AsBool();
  }
  std::erase_if(events_, [&](const std::string& shape) { return has(kShapesKey, shape); });
  std::erase_if(steps_, [&](const WitnessStep& step) {
    const Json* seen = successes.Find(step.f);
    return seen != nullptr && (seen->AsArray()[0].AsBool() || !step.after_fault);
  });
  std::erase_if(fields_, [&](const NeededField& needed) { return has(needed.f, needed.field); });
}

std::string WitnessCheck::Missing() const {
  if (!events_.empty()) {
    return events_[0] == kAnyEventShape
               ? "the failure showed in check_events, which no longer runs"
               : Concat("the failure showed in events like '", events_[0], "', which check_events no longer gets");
  }
  // A label that the failing run lacked may be rare. It counts only if the check has no other sign of life.
  const bool has_label = std::ranges::any_of(labels_, [](const auto& each) { return each.second; });
  for (const auto& [name, is_met] : labels_) {
    if (!is_met && (!has_label || std::ranges::count(saved_labels_, name) > 0))
      return Concat("no run had the required label '", name, "'");
  }
  if (!steps_.empty()) {
    return Concat("the failure showed in '", steps_[0].f, "', which never succeeded",
                  steps_[0].after_fault ? " after a fault" : "");
  }
  if (fields_.empty()) return "";
  return Concat("the saved '", fields_[0].user, "' could not be sent, because no result of '", fields_[0].f,
                "' has the field '", fields_[0].field, "'");
}

}  // namespace gyre
