// The search needs a deterministic transition function, and a user's model may allow several outcomes. So a state of
// the search is the set of all model states that the results so far leave possible (the subset construction).
//
// States, operations and sets are interned, and the model is called once for each pair of a state and an operation.
// That cache is only correct for a pure model. A sample of the calls is therefore repeated in reverse order, and all of
// them are repeated before a key is reported as invalid.
#include "checkers/linearizable/user_model.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "checkers/check_options.h"
#include "checkers/linearizable/registers.h"
#include "checkers/linearizable/search.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr size_t kRepeatedTransitions = 16;  // for each key that is not invalid
constexpr size_t kShownSteps = 8;
constexpr size_t kShownChanges = 3;
constexpr size_t kShownValues = 4;

// Gives equal values equal numbers.
class InternedValues {
 public:
  uint32_t Add(const Json& value) {
    const auto [found, is_new] = ids_.try_emplace(value, static_cast<uint32_t>(values_.size()));
    if (is_new) values_.push_back(value);
    return found->second;
  }
  const Json& operator[](uint32_t id) const { return values_[id]; }
  size_t size() const { return values_.size(); }

 private:
  std::vector<Json> values_;
  absl::flat_hash_map<Json, uint32_t, HashJson> ids_;  // never iterated
};

void AddIfNew(const Json& value, Json::Array* values) {
  if (values->size() < kShownValues && std::find(values->begin(), values->end(), value) == values->end()) {
    values->push_back(value);
  }
}

// The check of one key.
class KeyCheck {
 public:
  // `key` is nullptr if operations have no keys.
  KeyCheck(const History& history, const UserModel& model, const Json* key, std::vector<const UserCall*> calls)
      : history_(history), model_(model), key_(key), calls_(std::move(calls)) {}

  absl::StatusOr<Verdict> Run();

 private:
  struct ModelCall {
    uint32_t state = 0;
    uint32_t op = 0;
    std::vector<ModelOutcome> outcomes;
  };

  bool has_given_up() const { return !status_.ok() || model_calls_.size() >= model_.max_transitions; }
  uint32_t SetOf(std::vector<uint32_t> states);
  // The reference is valid until the next call.
  const std::vector<ModelOutcome>& OutcomesOf(uint32_t state, uint32_t op);
  uint32_t Step(uint32_t set, uint32_t op);
  absl::Status RepeatCalls(size_t count) const;
  Json::Array StatesIn(uint32_t set) const;
  void AddPath(const LinearPath& path, const LinearCall& stuck, Json* witness) const;
  Anomaly Explain(const LinearOutcome& outcome);

  const History& history_;
  const UserModel& model_;
  const Json* const key_;
  const std::vector<const UserCall*> calls_;  // as problem_.calls
  LinearProblem problem_;
  InternedValues states_;
  InternedValues ops_;
  std::vector<std::vector<uint32_t>> sets_;  // each is sorted
  std::vector<ModelCall> model_calls_;
  // These three maps are never iterated.
  absl::flat_hash_map<std::vector<uint32_t>, uint32_t> set_ids_;
  absl::flat_hash_map<std::pair<uint32_t, uint32_t>, size_t> model_call_ids_;  // by state and operation
  absl::flat_hash_map<std::pair<uint32_t, uint32_t>, uint32_t> steps_;         // by set and operation
  uint64_t set_members_ = 0;  // of all sets; limited like the steps, since it is most of the memory
  absl::Status status_;
};

uint32_t KeyCheck::SetOf(std::vector<uint32_t> states) {
  if (states.empty()) return kIllegal;
  std::sort(states.begin(), states.end());
  states.erase(std::unique(states.begin(), states.end()), states.end());
  const auto [found, is_new] = set_ids_.try_emplace(states, static_cast<uint32_t>(sets_.size()));
  if (is_new) sets_.push_back(std::move(states));
  return found->second;
}

const std::vector<ModelOutcome>& KeyCheck::OutcomesOf(uint32_t state, uint32_t op) {
  const auto [found, is_new] = model_call_ids_.try_emplace({state, op}, model_calls_.size());
  if (is_new) {
    absl::StatusOr<std::vector<ModelOutcome>> outcomes = model_.step(states_[state], ops_[op]);
    status_.Update(outcomes.status());
    model_calls_.push_back({state, op, std::move(outcomes).value_or(std::vector<ModelOutcome>())});
  }
  return model_calls_[found->second].outcomes;
}

// After an error or beyond a limit every step is illegal, so that the search ends soon.
uint32_t KeyCheck::Step(uint32_t set, uint32_t op) {
  if (const auto known = steps_.find({set, op}); known != steps_.end()) return known->second;
  const Json* result = ops_[op].Find("result");
  std::vector<uint32_t> next;
  for (const uint32_t state : sets_[set]) {
    if (has_given_up() || ++set_members_ > model_.max_steps) return kIllegal;
    for (const ModelOutcome& outcome : OutcomesOf(state, op)) {
      if (result == nullptr || outcome.result.value_or(*result) == *result) next.push_back(states_.Add(outcome.state));
    }
  }
  return steps_[{set, op}] = SetOf(std::move(next));
}

absl::Status KeyCheck::RepeatCalls(size_t count) const {
  for (size_t i = std::min(count, model_calls_.size()); i-- > 0;) {
    const ModelCall& call = model_calls_[i];
    const absl::StatusOr<std::vector<ModelOutcome>> again = model_.step(states_[call.state], ops_[call.op]);
    if (!again.ok()) return again.status();
    if (*again == call.outcomes) continue;
    return absl::InvalidArgumentError(
        Concat("The workload's step gave two different answers for the state ", Quoted(states_[call.state]),
               " and the operation ", Quoted(ops_[call.op]),
               ". It must depend only on its arguments. To allow several outcomes, use choose."));
  }
  return absl::OkStatus();
}

Json::Array KeyCheck::StatesIn(uint32_t set) const {
  Json::Array states;
  for (const uint32_t state : sets_[set]) AddIfNew(states_[state], &states);
  return states;
}

// Adds the end of the order that the model accepts, its last state changes, and the operations in flight.
void KeyCheck::AddPath(const LinearPath& path, const LinearCall& stuck, Json* witness) const {
  Json::Array steps, changes, pending;
  std::vector<bool> is_placed(calls_.size());
  for (size_t i = 0; i < path.calls.size(); ++i) {
    is_placed[path.calls[i]] = true;
    const Json positions = Positions(history_, calls_[path.calls[i]]->invoke);
    if (path.states[i] != (i == 0 ? problem_.initial : path.states[i - 1])) changes.push_back(positions);
    if (i + kShownSteps < path.calls.size()) continue;
    steps.push_back(Json::ObjectOf({{"op", positions}, {"states", StatesIn(path.states[i])}}));
  }
  changes.erase(changes.begin(), changes.end() - static_cast<ptrdiff_t>(std::min(changes.size(), kShownChanges)));
  for (size_t i = calls_.size(); i-- > 0 && pending.size() < kShownValues;) {
    const LinearCall& call = problem_.calls[i];
    if (is_placed[i] || call.invoke > stuck.ret || call.ret <= stuck.ret) continue;
    pending.insert(pending.begin(), Positions(history_, call.invoke));
  }
  witness->Set("ops", std::move(changes));
  witness->Set("earlier", static_cast<uint64_t>(path.calls.size() - steps.size()));
  witness->Set("path", std::move(steps));
  witness->Set("pending", std::move(pending));
}

Anomaly KeyCheck::Explain(const LinearOutcome& outcome) {
  const LinearCall& stuck = problem_.calls[outcome.stuck];
  Json::Array states, expected;
  for (const LinearPath& path : outcome.paths) {
    for (const uint32_t state : sets_[path.states.empty() ? problem_.initial : path.states.back()]) {
      AddIfNew(states_[state], &states);
      for (const ModelOutcome& each : OutcomesOf(state, stuck.kind)) {
        if (each.result.has_value()) AddIfNew(*each.result, &expected);
      }
    }
  }
  Json witness = Json::ObjectOf({{"op", Positions(history_, stuck.invoke)},
                                 {"result", *ops_[stuck.kind].Find("result")},
                                 {"expected", std::move(expected)},
                                 {"states", std::move(states)}});
  if (key_ != nullptr) witness.Set("key", *key_);
  AddPath(outcome.paths.front(), stuck, &witness);
  return {"unexpected-result", std::move(witness), std::string(history_[stuck.invoke].f.text())};
}

absl::StatusOr<Verdict> KeyCheck::Run() {
  for (const UserCall* call : calls_) {
    Json op = call->op;
    if (key_ != nullptr) op.Set("key", *key_);
    if (model_.is_timed) op.Set("time", TimeSpanOf(history_, *call));
    const uint32_t end = call->outcome == OpType::kOk ? call->completion : LinearCall::kNever;
    problem_.calls.push_back({call->invoke, end, ops_.Add(op)});
  }
  problem_.pure.assign(ops_.size(), false);
  problem_.initial = SetOf({states_.Add(model_.initial)});
  const LinearOutcome outcome =
      FindLinearization(problem_, [this](uint32_t set, uint32_t op) { return Step(set, op); }, model_.max_steps);
  if (!status_.ok()) return status_;
  Verdict verdict;
  const bool is_complete = !has_given_up() && set_members_ <= model_.max_steps;
  if (outcome.answer == LinearOutcome::Answer::kNot && is_complete) {
    verdict.valid = Validity::kInvalid;
    verdict.anomalies.push_back(Explain(outcome));
  } else if (outcome.answer != LinearOutcome::Answer::kLinearizable) {
    const auto is_open = [](const UserCall* call) { return call->outcome == OpType::kInfo; };
    Json facts = Json::ObjectOf({{"states", static_cast<uint64_t>(states_.size())},
                                 {"count", static_cast<uint64_t>(calls_.size())},
                                 {"open", static_cast<int64_t>(std::count_if(calls_.begin(), calls_.end(), is_open))}});
    if (key_ != nullptr) facts.Set("key", *key_);
    verdict.valid = Validity::kUnknown;
    verdict.doubt = Anomaly{"too-many-states", std::move(facts)};
  }
  if (status_.ok()) status_ = RepeatCalls(verdict.anomalies.empty() ? kRepeatedTransitions : model_calls_.size());
  if (!status_.ok()) return status_;
  for (const ModelCall& call : model_calls_) {
    const auto compares = [](const ModelOutcome& each) { return each.result.has_value(); };
    const bool has_result = ops_[call.op].Find("result") != nullptr;
    if (has_result && std::any_of(call.outcomes.begin(), call.outcomes.end(), compares)) ++verdict.answers;
  }
  return verdict;
}

}  // namespace

absl::StatusOr<Verdict> CheckUserModel(const History& history, const std::vector<UserCall>& calls,
                                       const UserModel& model) {
  std::map<Json, std::vector<const UserCall*>, JsonLess> by_key;
  for (const UserCall& call : calls) {
    if (const Json* key = call.op.Find("key")) by_key.try_emplace(*key);
  }
  const bool has_keys = !by_key.empty();
  if (!has_keys) by_key.try_emplace(Json());
  for (const UserCall& call : calls) {
    if (call.outcome == OpType::kFail) continue;
    if (const Json* key = call.op.Find("key")) {
      by_key[*key].push_back(&call);
    } else {
      for (auto& [unused, of_key] : by_key) of_key.push_back(&call);
    }
  }
  Verdict all;
  Json::Array failures;
  for (auto& [key, of_key] : by_key) {
    absl::StatusOr<Verdict> one = KeyCheck(history, model, has_keys ? &key : nullptr, std::move(of_key)).Run();
    if (!one.ok()) return one;
    all.valid = Merge(all.valid, one->valid);
    all.answers += one->answers;
    if (!all.doubt.has_value()) all.doubt = std::move(one->doubt);
    if (one->anomalies.empty()) continue;
    if (has_keys) failures.push_back(key);
    // The earliest wrong result is the failure of the run.
    const auto end_of = [](const Anomaly& each) { return each.witness.Find("op")->AsArray().back().AsInt(); };
    const auto later = std::ranges::upper_bound(all.anomalies, end_of(one->anomalies[0]), {}, end_of);
    all.anomalies.insert(later, std::move(one->anomalies[0]));
    if (all.anomalies.size() > kMaxAnomaliesOfAKind) all.anomalies.pop_back();
  }
  all.details = Json::ObjectOf({{"valid?", ToJson(all.valid)}, {"failures", std::move(failures)}});
  return all;
}

}  // namespace gyre
