#include "workloads/program_check.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "checkers/compose.h"
#include "checkers/linearizable/user_model.h"
#include "checkers/serial/serial.h"
#include "checkers/user_call.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "workloads/judges.h"
#include "workloads/kinds.h"
#include "workloads/program_script.h"

namespace gyre {
namespace {

constexpr size_t kMaxOutcomes = 1000;  // of one step

struct StepChoice {
  uint64_t taken = 0;
  uint64_t bound = 1;
};

// Calls `step` once for each combination of the choices that it makes, depth first.
absl::StatusOr<std::vector<ModelOutcome>> AllOutcomes(WorkloadProgram& program, const Json& state, const Json& op) {
  const Json request = Json::ObjectOf({{"type", "step"}, {"state", state}, {"op", op}});
  std::vector<ModelOutcome> outcomes;
  std::vector<StepChoice> choices;
  while (outcomes.size() < kMaxOutcomes) {
    size_t depth = 0;
    const absl::StatusOr<Json> next = program.Ask(request, "next", [&](const Json& question) -> absl::StatusOr<Json> {
      const absl::StatusOr<uint64_t> bound = BoundOfDraw(question);
      if (!bound.ok()) return bound.status();
      if (depth == choices.size()) choices.push_back({0, *bound});
      return Json(std::min(choices[depth++].taken, *bound - 1));
    });
    if (!next.ok()) return next.status();
    const Json* after = next->Find("state");
    const Json* result = next->Find("result");
    outcomes.push_back({after == nullptr ? Json() : *after, result == nullptr ? std::nullopt : std::optional(*result)});
    while (!choices.empty() && ++choices.back().taken == choices.back().bound) choices.pop_back();
    if (choices.empty()) return outcomes;
  }
  return absl::InvalidArgumentError(Concat("The workload's step has more than ", kMaxOutcomes,
                                           " outcomes for the operation ", Quoted(op),
                                           ". Use the operation's result instead of choosing among all results."));
}

// Each line counts once, so that the depth of a recursion does not matter.
std::string CallersOf(const Json& violation) {
  constexpr size_t kMaxCallers = 4;
  const Json* callers = violation.Find("callers");
  if (callers == nullptr || !callers->is_array()) return "";
  std::vector<std::string> lines;
  for (const Json& caller : callers->AsArray()) {
    const bool is_new = caller.is_string() && std::ranges::count(lines, caller.AsString()) == 0;
    if (is_new && lines.size() < kMaxCallers) lines.push_back(caller.AsString());
  }
  return absl::StrJoin(lines, ", ");
}

absl::StatusOr<Verdict> CheckInvariants(WorkloadProgram& program, const History& history,
                                        const std::vector<UserCall>& calls, const CheckOptions& options) {
  Verdict verdict;
  Json::Array entries;
  bool has_final_result = false;
  for (const UserCall& call : calls) {
    entries.push_back(EntryForCheck(history, call, options));
    entries.back().Set("index", uint64_t{entries.size() - 1});
    if (call.outcome != OpType::kOk) continue;
    ++verdict.answers;
    has_final_result = has_final_result || history[call.invoke].final;
  }
  const absl::StatusOr<Json> violation = program.CheckHistory(std::move(entries));
  if (!violation.ok()) return violation.status();
  if (!violation->is_null()) {
    absl::StatusOr<Anomaly> anomaly = AnomalyOfViolation(*violation, "ops", calls.size());
    if (!anomaly.ok()) return anomaly.status();
    std::set<Json, JsonLess> operations;
    for (const Json& index : violation->Find("ops")->AsArray())
      operations.insert(Positions(history, calls[index.AsUint()].invoke));
    anomaly->witness.Set("ops", Json::Array(operations.begin(), operations.end()));
    verdict.valid = Validity::kInvalid;
    verdict.anomalies.push_back(*std::move(anomaly));
  } else if (program.description().checks_final && !has_final_result) {
    verdict.valid = Validity::kUnknown;
    verdict.doubt = Anomaly{"no-final-result", Json::Object()};
  }
  verdict.details = Json::ObjectOf({{"valid?", ToJson(verdict.valid)}});
  return verdict;
}

// Once a final operation has succeeded again at its node, its earlier results are those of an ordinary operation.
// Returns nullopt if no final operation was repeated.
std::optional<History> WithLastFinalResults(const History& history, const WorkloadDescription& description,
                                            const CheckOptions& options) {
  std::map<std::string, int64_t> listed;  // a workload may list one operation several times
  for (const Json& op : description.final_ops) {
    const auto [f, value] = InvocationOf(op, description);
    ++listed[Concat(f.text(), " ", value.Dump())];
  }
  std::map<std::pair<int64_t, std::string>, int64_t> later;  // the successes, by client and operation
  std::vector<Op> ops;
  for (uint32_t i = history.size(); !listed.empty() && i-- > 0;) {
    if (!history[i].final || history[i].type != OpType::kOk || history.pair(i) == History::kNone) continue;
    const Op& invoked = history[history.pair(i)];
    const int64_t process = invoked.process.value();
    const int64_t client = options.concurrency == 0 ? process : process % options.concurrency;
    const std::string name = Concat(invoked.f.text(), " ", invoked.value.Dump());
    if (++later[{client, name}] <= std::max<int64_t>(listed[name], 1)) continue;
    if (ops.empty()) ops = history.ops();
    ops[i].final = ops[history.pair(i)].final = false;
  }
  return ops.empty() ? std::nullopt : std::optional(*History::Make(std::move(ops), Overlap::kLeavesOpen));
}

std::vector<UserCall> CallsToCheck(const History& history, bool keyed) {
  std::vector<UserCall> calls = UserCallsIn(history, keyed);
  std::erase_if(calls, [&](const UserCall& call) { return IsTrialMarker(history[call.invoke].f.text()); });
  return calls;
}

// Each final operation gets an unknown outcome, as if it had timed out.
std::vector<UserCall> WithoutFinalResults(const History& history, std::vector<UserCall> calls) {
  for (UserCall& call : calls) {
    if (!history[call.invoke].final || call.outcome != OpType::kOk) continue;
    call.outcome = OpType::kInfo;
    std::erase_if(call.op.AsObject(), [](const Json::Member& field) { return field.first == "result"; });
  }
  return calls;
}

// A check may compare a final result with all operations, so it must never see one together with a later operation.
absl::StatusOr<Verdict> CheckInvariantsOfAllPhases(WorkloadProgram& program, const History& history,
                                                   const std::vector<UserCall>& calls, const CheckOptions& options) {
  const auto recovery =
      std::ranges::find_if(calls, [&](const UserCall& call) { return history[call.invoke].recovery; });
  if (recovery == calls.end()) return CheckInvariants(program, history, calls, options);
  // A violation need not name its operations, so only a second check shows in which phase it lies.
  const auto in_recovery = [](absl::StatusOr<Verdict> verdict) {
    if (verdict.ok()) verdict->anomalies[0].witness.Set("in-recovery", true);
    return verdict;
  };
  if (std::ranges::none_of(history.ops(), &Op::final)) {
    absl::StatusOr<Verdict> whole = CheckInvariants(program, history, calls, options);
    if (!whole.ok() || whole->anomalies.empty() || !whole->anomalies[0].witness.Find("ops")->AsArray().empty())
      return whole;
    const absl::StatusOr<Verdict> early = CheckInvariants(program, history, {calls.begin(), recovery}, options);
    if (absl::Status restarted = early.ok() ? absl::OkStatus() : program.Restart(); !restarted.ok()) return restarted;
    const bool is_early = early.ok() && !early->anomalies.empty();
    return is_early ? early : in_recovery(whole);
  }
  absl::StatusOr<Verdict> before = CheckInvariants(program, history, {calls.begin(), recovery}, options);
  if (!before.ok() || before->valid == Validity::kInvalid || !program.description().checks) return before;
  // The control shows whether the check accepts a history without final results at all.
  const absl::StatusOr<Verdict> control =
      CheckInvariants(program, history, WithoutFinalResults(history, {calls.begin(), recovery}), options);
  if (absl::Status restarted = control.ok() ? absl::OkStatus() : program.Restart(); !restarted.ok()) return restarted;
  if (!control.ok() || control->valid == Validity::kInvalid) return before;
  absl::StatusOr<Verdict> whole = CheckInvariants(program, history, WithoutFinalResults(history, calls), options);
  return whole.ok() && whole->valid != Validity::kInvalid ? before : in_recovery(whole);
}

absl::StatusOr<Verdict> CheckWithBuiltIn(const WorkloadDescription& description, const History& history,
                                         const CheckOptions& options) {
  if (absl::Status status = CheckCheckerOf(description); !status.ok()) return status;
  const Judge& judge = *FindJudge(description.checker);
  const Json* keyed = description.checker_options.Find("keyed");
  const std::string misfit = HistoryForm(history).WhyOther({&judge, keyed != nullptr && *keyed == Json(true)});
  absl::StatusOr<Verdict> verdict = absl::InvalidArgumentError(misfit);
  if (misfit.empty()) verdict = judge.judge(judge, history, options, description.checker_options);
  if (verdict.ok()) return verdict;
  return absl::InvalidArgumentError(
      Concat("The workload does not fit its checker ", description.checker, ": ", ToStd(verdict.status().message())));
}

}  // namespace

Json EntryForCheck(const History& history, const UserCall& call, const CheckOptions& options) {
  const Op& invoked = history[call.invoke];
  const std::string_view node = NodeOf(invoked, options);
  Json entry = call.op;
  entry.Set("outcome", call.outcome == OpType::kInfo ? "unknown" : ToString(call.outcome));
  if (call.outcome != OpType::kOk && call.completion != History::kNone) {
    entry.Set("error", history[call.completion].error);
  }
  entry.Set("time", TimeSpanOf(history, call));
  entry.Set("client", int64_t{invoked.process.value()});
  entry.Set("node", node.empty() ? Json() : Json(node));
  entry.Set("final", invoked.final);
  return entry;
}

absl::StatusOr<Anomaly> AnomalyOfViolation(const Json& violation, std::string_view named, size_t count) {
  const Json* message = violation.Find("message");
  const Json* indexes = violation.Find(named);
  const auto is_index = [&](const Json& i) { return i.is_int() && i.AsInt() >= 0 && i.AsUint() < count; };
  if (message == nullptr || !message->is_string() || indexes == nullptr || !indexes->is_array() ||
      !std::all_of(indexes->AsArray().begin(), indexes->AsArray().end(), is_index)) {
    return absl::InvalidArgumentError(Concat("The workload's check reported ", Quoted(violation),
                                             ". A violation has a message, and ",
                                             named == "ops" ? "operations of the history." : "events of the list."));
  }
  Json witness = Json::ObjectOf({{"message", *message}, {"ops", Json::Array()}});
  if (const Json* where = violation.Find("where"); where != nullptr && where->is_string()) witness.Set("where", *where);
  return Anomaly{"invariant-violated", std::move(witness), CallersOf(violation)};
}

absl::Status CheckCheckerOf(const WorkloadDescription& description) {
  if (description.checker.empty()) return absl::OkStatus();
  const Judge* judge = FindJudge(description.checker);
  if (judge == nullptr) {
    return absl::InvalidArgumentError(Concat("The workload's checker '", description.checker,
                                             "' does not exist. Use serial, or one that `gyre check --help` lists."));
  }
  for (const auto& [name, value] : description.checker_options.AsObject()) {
    if (HasOption(*judge, name)) continue;
    return absl::InvalidArgumentError(Concat("The workload's checker ", judge->kind, " has no option \"", name, "\"",
                                             judge->options[0] == '\0' ? "" : ". It has: ", judge->options, "."));
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> FailsFinalCheck(WorkloadProgram& program, const History& history, const CheckOptions& options) {
  const WorkloadDescription& description = program.description();
  const auto is_final_result = [](const Op& op) { return op.final && op.type == OpType::kOk; };
  if (!(description.checks || description.checks_final) || std::ranges::none_of(history.ops(), is_final_result))
    return false;
  if (const auto last = WithLastFinalResults(history, description, options))
    return FailsFinalCheck(program, *last, options);
  const std::vector<UserCall> calls = CallsToCheck(history, false);
  const absl::StatusOr<Verdict> verdict = CheckInvariants(program, history, calls, options);
  if (!verdict.ok()) return verdict.status();
  if (verdict->anomalies.empty()) return false;
  // Without `check_final`, a `check` may fail in the same way because it has no final results at all.
  if (!description.checks || !description.checks_final) return true;
  const auto control = CheckInvariants(program, history, WithoutFinalResults(history, calls), options);
  if (absl::Status restarted = control.ok() ? absl::OkStatus() : program.Restart(); !restarted.ok()) return restarted;
  return !control.ok() || control->anomalies.empty() || control->anomalies[0].witness != verdict->anomalies[0].witness;
}

absl::StatusOr<Verdict> CheckWithProgram(WorkloadProgram& program, const History& history, const CheckOptions& options,
                                         bool keyed) {
  const WorkloadDescription& description = program.description();
  if (const auto last = WithLastFinalResults(history, description, options))
    return CheckWithProgram(program, *last, options, keyed);
  const std::vector<UserCall> calls = CallsToCheck(history, keyed);
  std::vector<std::pair<std::string, Verdict>> parts;
  absl::Status status;
  const auto add = [&](const char* name, absl::StatusOr<Verdict> verdict) {
    status = verdict.status();
    if (verdict.ok()) parts.emplace_back(name, *std::move(verdict));
  };
  if (description.has_model) {
    const auto step = [&](const Json& state, const Json& op) { return AllOutcomes(program, state, op); };
    add("model", CheckUserModel(history, calls, {description.initial, step, description.is_timed}));
  }
  // The user's checks may rely on the final operations.
  const bool can_check = !options.lacks_final || description.final_ops.empty();
  if (status.ok() && can_check && (description.checks || description.checks_final)) {
    add("invariants", CheckInvariantsOfAllPhases(program, history, calls, options));
  }
  if (status.ok() && !description.checker.empty()) add("checker", CheckWithBuiltIn(description, history, options));
  if (status.ok() && description.serial) add("checker", CheckSerial(history, *description.serial));
  if (!status.ok()) return status;
  if (parts.size() == 1) return std::move(parts[0].second);

  Verdict all = Compose(parts);
  for (const auto& [name, part] : parts) {
    all.answers += part.answers;
    if (!all.doubt.has_value()) all.doubt = part.doubt;
  }
  // Without any check, only a crash or an assertion can fail the run.
  const auto succeeded = [](const UserCall& call) { return call.outcome == OpType::kOk; };
  if (parts.empty()) all.answers = std::count_if(calls.begin(), calls.end(), succeeded);
  return all;
}

}  // namespace gyre
