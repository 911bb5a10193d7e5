#include "checkers/linearizable/linearizable.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/linearizable/search.h"
#include "checkers/linearizable/sources.h"
#include "checkers/linearizable/zones.h"
#include "checkers/witness.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr size_t kMostOperations = 24;  // in a witness
constexpr size_t kMostSteps = 32;  // of a path, the last ones
// Where the verdict is known beforehand, a search only adds to the witness, and gets so many steps.
constexpr uint64_t kStepsForWitness = 100'000;
constexpr uint64_t kStepsForWitnessByCall = 20;

// The operations on one object: positions of their invocations, ascending.
struct Object {
  const Json* key = nullptr;  // nullptr: there are no keys
  std::vector<uint32_t> invocations;
};

bool IsKeyed(const Json& value) { return value.is_array() && value.AsArray().size() == 2; }

std::vector<Object> SplitByKey(const History& history, bool split) {
  std::vector<Object> objects;
  if (!split) objects.emplace_back();
  std::map<Json, size_t, JsonLess> places;
  std::vector<uint32_t> unkeyed;
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesis || op.type != OpType::kInvoke) continue;
    if (!split) {
      objects[0].invocations.push_back(i);
    } else if (!IsKeyed(op.value)) {
      unkeyed.push_back(i);
    } else {
      const auto [found, is_new] = places.try_emplace(op.value.AsArray()[0], objects.size());
      if (is_new) objects.push_back({&op.value.AsArray()[0], {}});
      objects[found->second].invocations.push_back(i);
    }
  }
  for (Object& object : objects) {
    if (unkeyed.empty() || !split) continue;
    object.invocations.insert(object.invocations.end(), unkeyed.begin(), unkeyed.end());
    std::sort(object.invocations.begin(), object.invocations.end());
  }
  std::sort(objects.begin(), objects.end(), [](const Object& a, const Object& b) {
    return a.key != nullptr && b.key != nullptr && Json::Compare(*a.key, *b.key) < 0;
  });
  return objects;
}

// One object's verdict.
class Check {
 public:
  Check(const History& history, const LinearizableOptions& linearizable, const Object& object)
      : history_(history),
        linearizable_(linearizable),
        object_(object),
        model_(FindLinearModel(linearizable.model)->make(linearizable.object)) {}

  // `names_cause`: that takes a pass over the whole history, which only the anomalies that are told are worth.
  Verdict Judge(bool names_cause);
  int64_t answers() const { return answers_; }
  bool saw_success() const { return saw_success_; }
  // The observation that was missing, if operations succeeded and none of them is an answer.
  std::string_view missing() const {
    return saw_silence_ ? "all reads returned null, which matches any value (unless you pass --nil-read absent)"
                        : "no read or other state-dependent operation succeeded";
  }

 private:
  const Json& Inner(const Json& value) const {
    return object_.key != nullptr && IsKeyed(value) ? value.AsArray()[1] : value;
  }
  // The completion of an invocation if it is ok, else the invocation.
  const Op& Told(uint32_t invoke) const {
    const uint32_t pair = history_.pair(invoke);
    return pair != History::kNone && history_[pair].type == OpType::kOk ? history_[pair] : history_[invoke];
  }
  absl::Status Read();
  bool ZonesSayYes();
  Json Entry(uint32_t position) const { return ToJson(history_[position]); }
  // After the last calls of it, at most kMostSteps.
  std::vector<Json> StatesOf(const LinearPath& path) const;
  Json PathToJson(const LinearPath& path) const;
  Json Configs(const LinearOutcome& outcome) const;
  const Json* WrittenAs(const Op& read) const;
  Json OperationsAround(const LinearCall& stuck) const;
  bool Writes(const Op& op, const Json& value) const;
  void AddCause(const Sourceless& sourceless, Json* witness) const;
  LinearOutcome FindOrder(const std::optional<Sourceless>& sourceless);
  Anomaly Explain(const LinearOutcome& outcome) const;
  Verdict Unreadable(const absl::Status& status) const;

  const History& history_;
  const LinearizableOptions& linearizable_;
  const Object& object_;
  std::unique_ptr<LinearModel> model_;
  LinearProblem problem_;
  int64_t answers_ = 0;
  bool saw_success_ = false;
  bool saw_silence_ = false;  // an operation that succeeded and says nothing
};

absl::Status Check::Read() {
  for (const uint32_t invoke : object_.invocations) {
    const uint32_t pair = history_.pair(invoke);
    CallEnd end = CallEnd::kNever;
    if (pair != History::kNone && history_[pair].type == OpType::kOk) end = CallEnd::kOk;
    if (pair != History::kNone && history_[pair].type == OpType::kFail) end = CallEnd::kFail;
    saw_success_ = saw_success_ || end == CallEnd::kOk;
    const Op& told = Told(invoke);
    const bool absent = linearizable_.refusals_read && pair != History::kNone && SaysAbsent(history_[pair]);
    const absl::StatusOr<std::optional<uint32_t>> kind =
        absent ? model_->KindOf("read", Json(), CallEnd::kOk) : model_->KindOf(told.f, Inner(told.value), end);
    if (!kind.ok()) {
      return absl::Status(kind.status().code(), Concat("op ", told.index.value(), ": ", kind.status().message()));
    }
    saw_silence_ = saw_silence_ || (end == CallEnd::kOk && !kind->has_value());
    if (!kind->has_value()) continue;
    while (problem_.pure.size() <= **kind) {
      problem_.pure.push_back(model_->IsPure(static_cast<uint32_t>(problem_.pure.size())));
    }
    if (end != CallEnd::kNever && model_->Observes(**kind)) ++answers_;
    problem_.calls.push_back({invoke, end == CallEnd::kNever ? LinearCall::kNever : pair, **kind});
  }
  problem_.initial = model_->initial();
  model_->Prune(&problem_);
  return absl::OkStatus();
}

bool Check::ZonesSayYes() {
  const auto accesses = model_->UniqueWrites(problem_);
  return accesses.has_value() && ZonesAreLinearizable(problem_, *accesses);
}

std::vector<Json> Check::StatesOf(const LinearPath& path) const {
  std::vector<uint32_t> kinds;
  for (const uint32_t call : path.calls) kinds.push_back(problem_.calls[call].kind);
  std::vector<Json> states = model_->Replay(kinds, kMostSteps);
  if (states.empty()) states.push_back(model_->Show(problem_.initial));
  return states;
}

Json Check::PathToJson(const LinearPath& path) const {
  const std::vector<Json> states = StatesOf(path);
  Json::Array steps;
  const size_t first = path.calls.size() - std::min(path.calls.size(), kMostSteps);
  for (size_t i = first; i < path.calls.size(); ++i) {
    steps.push_back(Json::ObjectOf({{"op", Entry(Told(problem_.calls[path.calls[i]].invoke).index.value())},
                                    {"model", states[i - first]}}));
  }
  return steps;
}

Json Check::Configs(const LinearOutcome& outcome) const {
  Json::Array configs;
  for (const LinearPath& path : outcome.paths) {
    Json config = Json::ObjectOf({{"model", StatesOf(path).back()}});
    config.Set("last-op", path.calls.empty() ? Json()
                                             : Entry(Told(problem_.calls[path.calls.back()].invoke).index.value()));
    Json::Array pending;
    if (outcome.answer == LinearOutcome::Answer::kNot) {
      const uint32_t now = problem_.calls[outcome.stuck].ret;
      for (uint32_t i = 0; i < problem_.calls.size() && problem_.calls[i].invoke < now; ++i) {
        if (problem_.calls[i].ret < now || pending.size() == kMostOperations) continue;
        if (std::find(path.calls.begin(), path.calls.end(), i) != path.calls.end()) continue;
        pending.push_back(Entry(problem_.calls[i].invoke));
      }
    }
    config.Set("pending", std::move(pending));
    configs.push_back(std::move(config));
  }
  return configs;
}

// The written value that a node changed into the one read, such as 7 into "7"; nullptr: none.
const Json* Check::WrittenAs(const Op& read) const {
  if (read.f != Atom("read")) return nullptr;
  for (const LinearCall& call : problem_.calls) {
    const Op& write = Told(call.invoke);
    if (write.f == Atom("write") && WasChanged(Inner(write.value), Inner(read.value))) return &Inner(write.value);
  }
  return nullptr;
}

// The operations to draw with `stuck`: those near it in the history, and earlier ones while there is room.
Json Check::OperationsAround(const LinearCall& stuck) const {
  Json::Array operations;
  for (size_t i = problem_.calls.size(); i-- > 0 && operations.size() < kMostOperations;) {
    const LinearCall& call = problem_.calls[i];
    if (call.invoke > stuck.ret) continue;
    const bool is_near = call.ret == LinearCall::kNever || call.ret + 8 >= stuck.invoke;
    if (!is_near && operations.size() >= kMostOperations / 2) break;
    operations.push_back(Positions(history_, call.invoke));
  }
  std::reverse(operations.begin(), operations.end());
  return operations;
}

bool Check::Writes(const Op& op, const Json& value) const {
  if (op.process == kNemesis) return false;
  if (object_.key != nullptr && IsKeyed(op.value) && op.value.AsArray()[0] != *object_.key) return false;
  const Json& inner = Inner(op.value);
  if (op.f.text() == "cas") return IsKeyed(inner) && inner.AsArray()[1] == value;
  return op.f.text() == "write" && inner == value;
}

// Looks for the value among the writes that do not count: those without an invocation, and those that failed.
void Check::AddCause(const Sourceless& sourceless, Json* witness) const {
  const LinearCall& stuck = problem_.calls[sourceless.call];
  const Json value = model_->Show(*model_->FlowOf(stuck.kind).needs);
  const bool is_first = std::none_of(problem_.calls.begin(), problem_.calls.end(), [&](const LinearCall& call) {
    return call.ret < stuck.invoke && model_->FlowOf(call.kind).leaves.has_value();
  });
  const char* cause = is_first ? "not-initial" : "unwritten";
  std::optional<uint32_t> writer;
  if (sourceless.overwriter.has_value()) {
    cause = "overwritten";
    writer = problem_.calls[*sourceless.overwriter].invoke;
  }
  size_t failures = 0;
  for (uint32_t i = writer.value_or(0); i < history_.size(); ++i) {
    const Op& op = history_[i];
    if (!Writes(op, value)) continue;
    const uint32_t pair = history_.pair(i);
    if (pair == History::kNone && (op.type == OpType::kOk || op.type == OpType::kInfo)) {
      cause = "never-invoked";
      writer = i;
      break;
    }
    const bool failed = pair != History::kNone && history_[pair].type == OpType::kFail;
    if (!failed || i > stuck.ret || sourceless.overwriter.has_value()) continue;
    cause = ++failures == 1 ? "failed-write" : "failed-writes";
    writer = i;
  }
  // The states that a search has found say as much.
  if (cause == std::string_view("overwritten") && !witness->Find("states")->AsArray().empty()) return;
  witness->Set("cause", cause);
  witness->Set("seen", value);
  if (writer.has_value()) witness->Set("writer", Positions(history_, *writer));
}

LinearOutcome Check::FindOrder(const std::optional<Sourceless>& sourceless) {
  uint64_t budget = linearizable_.step_budget;
  if (sourceless.has_value()) budget = std::min(budget, kStepsForWitness + kStepsForWitnessByCall * sourceless->call);
  LinearOutcome outcome =
      FindLinearization(problem_, [this](uint32_t state, uint32_t kind) { return model_->Step(state, kind); }, budget);
  if (sourceless.has_value() && outcome.answer == LinearOutcome::Answer::kGaveUp) {
    outcome.answer = LinearOutcome::Answer::kNot;
    outcome.stuck = sourceless->call;
  }
  return outcome;
}

Anomaly Check::Explain(const LinearOutcome& outcome) const {
  const LinearCall& stuck = problem_.calls[outcome.stuck];
  const Op& told = Told(stuck.invoke);
  Json::Array paths, states;
  for (const LinearPath& path : outcome.paths) {
    paths.push_back(PathToJson(path));
    states.push_back(StatesOf(path).back());
  }
  Json witness = Json::ObjectOf({{"op", Positions(history_, stuck.invoke)},
                                 {"prefix", int64_t{stuck.ret} + 1},
                                 {"operations", OperationsAround(stuck)},
                                 {"paths", std::move(paths)},
                                 {"states", std::move(states)},
                                 {"state-count", outcome.path_count}});
  if (object_.key != nullptr) witness.Set("key", *object_.key);
  if (const Json* written = WrittenAs(told); written != nullptr) {
    witness.Set("sent", *written);
    witness.Set("received", Inner(told.value));
  }
  return {"nonlinearizable", std::move(witness)};
}

Verdict Check::Unreadable(const absl::Status& status) const {
  Verdict verdict = NotCheckable(ToStd(status.message()));
  verdict.anomalies.push_back({"not-of-the-model", Json::ObjectOf({{"error", ToStd(status.message())}})});
  return verdict;
}

Verdict Check::Judge(bool names_cause) {
  if (const absl::Status read = Read(); !read.ok()) return Unreadable(read);
  Verdict verdict;
  verdict.details = Json::ObjectOf({{"valid?", true}});
  if (ZonesSayYes()) return verdict;
  const std::optional<Sourceless> sourceless = FindSourceless(problem_, *model_);
  const LinearOutcome outcome = FindOrder(sourceless);
  switch (outcome.answer) {
    case LinearOutcome::Answer::kLinearizable:
      verdict.details.Set("configs", Configs(outcome));
      verdict.details.Set("final-paths", Json::Array());
      return verdict;
    case LinearOutcome::Answer::kGaveUp:
      verdict.valid = Validity::kUnknown;
      verdict.details = Json::ObjectOf(
          {{"valid?", ToJson(verdict.valid)},
           {"error", Concat("gave up after ", outcome.steps, " steps: too many concurrent operations")}});
      return verdict;
    case LinearOutcome::Answer::kNot:
      break;
  }
  verdict.valid = Validity::kInvalid;
  const LinearCall& stuck = problem_.calls[outcome.stuck];
  uint32_t previous = History::kNone;
  for (const LinearCall& call : problem_.calls) {
    if (call.ret < stuck.ret && (previous == History::kNone || call.ret > previous)) previous = call.ret;
  }
  Json::Array paths;
  for (const LinearPath& path : outcome.paths) paths.push_back(PathToJson(path));
  verdict.details = Json::ObjectOf({{"valid?", false},
                                    {"op", Entry(stuck.ret)},
                                    {"previous-ok", previous == History::kNone ? Json() : Entry(previous)},
                                    {"last-op", previous == History::kNone ? Json() : Entry(previous)},
                                    {"configs", Configs(outcome)},
                                    {"final-paths", std::move(paths)},
                                    {"analyzer", ":linear"}});
  verdict.anomalies.push_back(Explain(outcome));
  if (names_cause && sourceless.has_value() && sourceless->call == outcome.stuck) {
    AddCause(*sourceless, &verdict.anomalies[0].witness);
  }
  return verdict;
}

std::string KeyName(const Json& key) { return key.is_string() ? key.AsString() : key.Dump(); }

}  // namespace

Verdict CheckLinearizable(const History& history, const CheckOptions&, const LinearizableOptions& linearizable) {
  const LinearModelRow* row = FindLinearModel(linearizable.model);
  CHECK_THAT(row != nullptr, linearizable.model);
  const bool split = linearizable.split_keys || row->keyed;
  Verdict all;
  Json::Object results;
  Json::Array failures;
  std::string error;  // of the first key that is unknown
  all.missing = "no operation succeeded";
  for (const Object& object : SplitByKey(history, split)) {
    Check check(history, linearizable, object);
    Verdict one = check.Judge(all.anomalies.size() < kMaxAnomaliesOfAKind);
    all.answers += check.answers();
    if (check.answers() == 0 && check.saw_success()) all.missing = check.missing();
    all.valid = Merge(all.valid, one.valid);
    if (const Json* why = one.details.Find("error"); why != nullptr && split && error.empty()) {
      error = Concat("key ", Quoted(*object.key), ": ", why->AsString());
    }
    if (one.valid == Validity::kInvalid && object.key != nullptr) failures.push_back(*object.key);
    for (Anomaly& anomaly : one.anomalies) {
      if (all.anomalies.size() < kMaxAnomaliesOfAKind) all.anomalies.push_back(std::move(anomaly));
    }
    if (!split) {
      all.details = std::move(one.details);
    } else {
      results.emplace_back(KeyName(*object.key), Json::ObjectOf({{"valid?", ToJson(one.valid)},
                                                                 {"linearizable", std::move(one.details)}}));
    }
  }
  if (split) all.details = Json::ObjectOf({{"results", std::move(results)}, {"failures", std::move(failures)}});
  if (all.valid == Validity::kUnknown && !error.empty()) all.details.Set("error", error);
  all.details.Set("valid?", ToJson(all.valid));
  return all;
}

LinearizableOptions LinKvOptions(Parity parity) {
  LinearizableOptions linearizable;
  linearizable.split_keys = true;
  linearizable.refusals_read = parity == Parity::kOurs;
  if (parity == Parity::kOurs) linearizable.object.nil_read = NilRead::kLiteral;
  return linearizable;
}

Verdict CheckLinKv(const History& history, const CheckOptions& options) {
  const LinearizableOptions linearizable = LinKvOptions(options.parity);
  return CheckLinearizable(history, options, linearizable);
}

}  // namespace gyre
