#include "workloads/serial/plan.h"

#include <algorithm>

#include "checkers/user_call.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "workloads/program.h"

namespace gyre {
namespace {

Json ReferenceTo(const TrialStep& step) { return Json::ObjectOf({{"earlier", step.index}}); }

Json StepToJson(const TrialStep& step) {
  Json json = Json::ObjectOf({{"op", step.op}, {"index", step.index}});
  if (!step.draws.empty()) json.Set("draws", step.draws);
  return json;
}

bool ReadPlanNumber(const Json* json, uint64_t* number) {
  const bool is_valid = json != nullptr && json->is_int() && json->AsInt() >= 0;
  if (is_valid) *number = json->AsUint();
  return is_valid;
}

bool ReadTrialStep(const Json& json, TrialStep* step) {
  const Json* op = json.Find("op");
  const Json* draws = json.Find("draws");
  if (op == nullptr || !CheckUserOp(*op, {}, "").ok() || (draws != nullptr && !draws->is_array())) return false;
  step->op = *op;
  if (draws != nullptr) step->draws = draws->AsArray();
  return ReadPlanNumber(json.Find("index"), &step->index);
}

bool ReadTrialFault(const Json& json, TrialFault* fault) {
  const size_t space = json.is_string() ? json.AsString().find(' ') : std::string::npos;
  if (space == std::string::npos) return false;
  *fault = {json.AsString().substr(0, space), json.AsString().substr(space + 1)};
  return CanInterrupt(fault->kind);
}

bool ReadPlanField(const std::string& name, const Json& value, TrialPlan* plan) {
  if (name == "variant") return ReadPlanNumber(&value, &plan->variant);
  if (name == "first-fault") return ReadPlanNumber(&value, &plan->first_fault);
  if (name == "a" || name == "b") return ReadTrialStep(value, &(name == "a" ? plan->a : plan->b).emplace());
  return value.is_array() && std::ranges::all_of(value.AsArray(), [&](const Json& item) {
           return name == "prefix" ? ReadTrialStep(item, &plan->prefix.emplace_back())
                                   : name == "faults" && ReadTrialFault(item, &plan->faults.emplace_back());
         });
}

// The answer to `draw.earlier`.
Json EarlierOperation(const KeyState& state, const Json& reference) {
  for (size_t i = 0; i < std::min(state.steps.size(), state.calls.size()); ++i) {
    const TrialCall& call = state.calls[i];
    if (reference != ReferenceTo(state.steps[i]) || call.outcome != OpType::kOk) continue;
    Json op = UserOpOf(call.f, call.arguments);
    op.Set("result", call.value);
    return op;
  }
  return {};
}

}  // namespace

bool TrialPlan::Needs(const TrialStep& step) const {
  const auto needs_it = [&](const std::optional<TrialStep>& other) {
    return other.has_value() && std::ranges::count(other->draws, ReferenceTo(step)) > 0;
  };
  return needs_it(a) || needs_it(b) || std::ranges::any_of(prefix, needs_it);
}

Json ToJson(const TrialPlan& plan) {
  Json::Array prefix;
  for (const TrialStep& step : plan.prefix) prefix.push_back(StepToJson(step));
  Json::Array faults;
  for (const TrialFault& fault : plan.faults) faults.emplace_back(Concat(fault.kind, " ", fault.node));
  Json json = Json::ObjectOf({{"variant", plan.variant}});
  if (!prefix.empty()) json.Set("prefix", std::move(prefix));
  if (plan.a.has_value()) json.Set("a", StepToJson(*plan.a));
  if (plan.b.has_value()) json.Set("b", StepToJson(*plan.b));
  if (!faults.empty()) json.Set("faults", std::move(faults));
  if (plan.first_fault > 0) json.Set("first-fault", plan.first_fault);
  return json;
}

std::optional<TrialPlan> TrialPlanOf(std::string_view f, const Json& value) {
  if (!BeginsTrial(f) || !value.is_object()) return std::nullopt;
  TrialPlan plan;
  for (const auto& [name, field] : value.AsObject()) {
    if (!ReadPlanField(name, field, &plan)) return std::nullopt;
  }
  return (f == kWalkTrial ? plan.prefix.empty() : plan.a.has_value()) ? std::optional(plan) : std::nullopt;
}

bool CanInterrupt(std::string_view kind) {
  constexpr std::string_view kKinds[] = {nemesis_name::kKill,   nemesis_name::kPartition, nemesis_name::kPause,
                                         nemesis_name::kPower,  nemesis_name::kReplace,   nemesis_name::kReset,
                                         nemesis_name::kRestart};
  return std::ranges::count(kKinds, kind) > 0;
}

std::optional<TrialStep> DrawStep(const GenerateCall& generate, const KeyState& state, uint64_t index, Draw& draw) {
  Json::Array draws;
  Json op = generate(index, [&](const Json& question) -> absl::StatusOr<Json> {
    const Json* f = question.Find("earlier");
    if (f == nullptr || !f->is_string()) {
      const absl::StatusOr<uint64_t> bound = BoundOfDraw(question);
      if (!bound.ok()) return bound.status();
      return draws.emplace_back(draw.Below(*bound));
    }
    Json::Array candidates;
    for (const TrialStep& step : state.steps) {
      if (step.f() == f->AsString()) candidates.push_back(ReferenceTo(step));
    }
    draws.push_back(candidates.empty() ? Json() : candidates[draw.Below(candidates.size())]);
    return EarlierOperation(state, draws.back());
  });
  if (op.is_null()) return std::nullopt;
  std::erase_if(op.AsObject(), [](const Json::Member& field) { return field.first == "key"; });
  if (std::ranges::none_of(draws, &Json::is_object)) draws.clear();
  return TrialStep{std::move(op), index, std::move(draws)};
}

Json OperationAfter(const GenerateCall& generate, const KeyState& state, const TrialStep& step) {
  if (step.draws.empty()) return step.op;
  size_t next = 0;
  Json op = generate(step.index, [&](const Json& question) -> absl::StatusOr<Json> {
    const Json saved = next < step.draws.size() ? step.draws[next++] : Json();
    if (question.Find("earlier") != nullptr) return EarlierOperation(state, saved);
    const absl::StatusOr<uint64_t> bound = BoundOfDraw(question);
    if (!bound.ok()) return bound.status();
    return Json(std::clamp<int64_t>(saved.is_int() ? saved.AsInt() : 0, 0, static_cast<int64_t>(*bound - 1)));
  });
  return op.is_null() || *op.Find("f") != Json(step.f()) ? Json() : op;
}

}  // namespace gyre
