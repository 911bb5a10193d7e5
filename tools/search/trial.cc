#include "tools/search/trial.h"

#include <algorithm>
#include <utility>

#include "checkers/serial/trial.h"
#include "sim/base/concat.h"
#include "sim/base/input_watch.h"
#include "sim/history/history_files.h"
#include "tools/base/console.h"
#include "tools/resolve/run_options.h"
#include "tools/run/run_script.h"
#include "tools/run/script_json.h"
#include "tools/run/workload_program.h"
#include "tools/search/sweep/doublecheck.h"
#include "tools/search/sweep/line_coverage.h"

namespace gyre {
namespace {

class DecisionLog {
 public:
  void Listen(RunSurroundings* surroundings) {
    surroundings->decided = [this](const Decision& decision) {
      taken_.push_back({decision});
      if (decision.kind == kPauseKind) last_pause_ = taken_.size() - 1;
    };
    surroundings->at_line = [this](const LineVisit& visit, absl::FunctionRef<std::string()>) {
      if (visit.pause > 0) taken_[last_pause_].site = visit.site;
    };
    surroundings->tape = &tape_;
  }

  Json ToJson() const {
    Json::Array all;
    for (const auto& [decision, operation, site] : taken_) {
      all.emplace_back(Json::Array{decision.kind, decision.key, decision.value, decision.at, site});
    }
    return all;
  }

  const DelayTape& tape() const { return tape_; }

 private:
  DelayTape tape_;
  size_t last_pause_ = 0;
  std::vector<TakenDecision> taken_;
};

Json ListOf(const std::vector<int64_t>& numbers) { return Json::Array(numbers.begin(), numbers.end()); }

std::vector<int64_t> NumbersIn(const Json& list) {
  std::vector<int64_t> numbers;
  for (const Json& each : list.AsArray()) numbers.push_back(each.AsInt());
  return numbers;
}

Json DetailsOf(const RunConfig& config, const RunResult& result, const DecisionLog& log) {
  const FirstProblem problem = FirstProblemOf(result);
  const Witness witness = WitnessOf(result);
  const Json script = result.script ? WriteScript(WithRecordedScript(config, result)) : Json();
  return Json::ObjectOf(
      {{"decisions", log.ToJson()},
       {"tape", ToJson(log.tape())},
       {"script", script},
       {"main_phase", result.main_phase.ns()},
       {"history", PrintHistory(result.simulation.history, HistoryFormat::kJsonLines)},
       {"main_start", result.simulation.main_start.ns()},
       {"witness", Json::Array{ListOf(witness.operations), witness.shown.ns()}},
       {"needs_final_phase", problem.anomaly != nullptr && !IsCertainAnomaly(problem.anomaly->kind)}});
}

absl::Status ParseDetails(const Json& json, const RunConfig& config, Trial* trial) {
  std::vector<Operation> operations;
  if (const std::string& text = json.Find("history")->AsString(); !text.empty()) {
    absl::StatusOr<History> history = ParseHistory(text, HistoryFormat::kJsonLines);
    if (!history.ok()) return history.status();
    trial->history = std::make_shared<const History>(*std::move(history));
    operations = OperationsIn(*trial->history, CheckOptionsOf(config));
    // The operations inside a trial of the serial checker have no decisions.
    std::erase_if(operations, [&](const Operation& op) {
      return config.has_trials && !BeginsTrial(op.f) && !(*trial->history)[op.invoke].final;
    });
  }
  size_t next = 0;
  for (const Json& each : json.Find("decisions")->AsArray()) {
    const Json::Array& parts = each.AsArray();
    const Decision decision = {parts[0].AsString(), parts[1].AsString(), parts[2].AsInt(), parts[3].AsInt()};
    trial->decisions.push_back({decision, {}, parts[4].AsUint()});
    // An operation is decided just before it is invoked, so both lists have the same order.
    const bool invokes = decision.kind == kOperationKind && decision.value != 0;
    if (invokes && next < operations.size()) trial->decisions.back().operation = std::move(operations[next++]);
  }
  const Json::Array& witness = json.Find("witness")->AsArray();
  trial->has_details = true;
  trial->main_start = Instant(json.Find("main_start")->AsInt());
  trial->witness = {NumbersIn(witness[0]), Instant(witness[1].AsInt())};
  trial->needs_final_phase = json.Find("needs_final_phase")->AsBool();
  trial->tape = std::make_shared<DelayTape>(TapeFromJson(*json.Find("tape")));
  if (json.Find("script")->is_null()) return absl::OkStatus();
  RunResult recorded;
  recorded.main_phase = Duration(json.Find("main_phase")->AsInt());
  RunConfig read = config;
  read.time_limit = recorded.main_phase + Nanoseconds(1);
  if (absl::Status status = ReadScript(*json.Find("script"), &read); !status.ok()) return status;
  recorded.script = std::move(read.script);
  trial->scripted = std::make_shared<RunConfig>(WithRecordedScript(config, recorded));
  return absl::OkStatus();
}

}  // namespace

Witness WitnessOf(const RunResult& result) {
  const FirstProblem problem = FirstProblemOf(result);
  if (problem.finding != nullptr) return {{}, problem.finding->time};
  const History& history = result.simulation.history;
  Witness best;
  for (const Anomaly& anomaly : result.anomalies) {
    Witness witness = {NamedOperations(anomaly.witness), Instant()};
    std::erase_if(witness.operations, [&](int64_t at) { return at < 0 || std::cmp_greater_equal(at, history.size()); });
    const Anomaly& first = result.anomalies[0];
    const std::optional<Instant> end = EndOfAnomaly(anomaly, history);
    if (anomaly.kind != first.kind || anomaly.subject != first.subject || !end.has_value()) continue;
    witness.shown = *end;
    if (anomaly.witness.Find("events") != nullptr) return witness;
    const auto rank = [](const Witness& each) { return std::pair(each.operations.size(), each.shown); };
    if (best.operations.empty() || rank(witness) < rank(best)) best = std::move(witness);
  }
  return best;
}

void MarkWantedText(std::string_view text, RunResult* result) {
  if (text.empty()) return;
  result->failed_tests.has_wanted_text = HasText(result->command_output, text);
  result->failed_tests.has_similar_text = HasSimilarText(result->command_output, text);
}

std::string RunTrial(const RunConfig& config, RunSurroundings surroundings, const TrialRequest& request) {
  const RunSurroundings given = surroundings;
  LineReport lines = request.lines == nullptr ? LineReport() : *request.lines;
  surroundings.line_report = &lines;
  surroundings.needs_manifest = false;
  surroundings.records_script = request.wants_script;
  surroundings.command = ShellCommand(config);
  DecisionLog log;
  if (request.wants_details) log.Listen(&surroundings);
  Json report;
  timespec start = {};
  clock_gettime(CLOCK_REALTIME, &start);
  absl::StatusOr<RunResult> result =
      request.run ? request.run(request.number, config, surroundings, &report) : Run(config, surroundings);
  // Each trial has its own process.
  static int repeats_left = kMaxRepeatsForRewrites;
  const bool lacks_snapshot = absl::IsDataLoss(result.status()) && given.saved_start != nullptr;
  if (lacks_snapshot || MustRepeatRun(start, &repeats_left)) {
    surroundings = given;
    surroundings.saved_start = nullptr;
    return RunTrial(config, surroundings, request);
  }
  if (!result.ok()) {
    const char* const field = IsWorkloadMistake(result.status()) ? "mistake" : "failure";
    return Json::ObjectOf({{field, std::string(result.status().message())}}).Dump();
  }
  if (request.describe != nullptr) request.describe(config, "", &*result);
  MarkWantedText(request.wanted_text, &*result);
  RunSummary summary = Summarize(config, *result);
  // `gyre run` adds up the labels and assertions of its seeds. No search needs the rest.
  summary.coverage = {.pairs = {}, .faults = {}, .assertions = std::move(summary.coverage.assertions)};
  const auto is_unknown = [](const Op& op) { return op.type == OpType::kInfo && op.process != kNemesis; };
  const bool has_details = request.wants_details && (request.only_for == nullptr || request.only_for->IsIn(summary));
  return Json::ObjectOf({{"result", ToJsonWithCoverage(summary)},
                         {"at_end", summary.at_end},
                         {"in_recovery", summary.in_recovery},
                         {"failed_tests", ToJson(summary.failed_tests)},
                         {"is_restored", result->is_restored},
                         {"events", result->simulation.events},
                         {"is_expensive", CostOf(*result) == RunCost::kExpensive},
                         {"has_unknown_outcome", std::ranges::any_of(result->simulation.history.ops(), is_unknown)},
                         {"lines", request.lines == nullptr ? Json() : NewLines(*request.lines, lines)},
                         {"report", std::move(report)},
                         {"details", has_details ? DetailsOf(config, *result, log) : Json()}})
      .Dump();
}

absl::StatusOr<Trial> ParseTrial(const std::string& reply, const RunConfig& config, LineReport* lines) {
  absl::StatusOr<Json> json = ParseJson(reply);
  if (!json.ok()) return absl::InternalError("a trial run hit a bug in gyre; see the message above");
  if (const Json* failure = json->Find("failure")) return absl::FailedPreconditionError(failure->AsString());
  if (const Json* mistake = json->Find("mistake")) return absl::UnknownError(mistake->AsString());
  absl::StatusOr<RunSummary> summary = SummaryFromJson(*json->Find("result"));
  if (!summary.ok()) return summary.status();
  Trial trial;
  trial.summary = *std::move(summary);
  trial.summary.at_end = json->Find("at_end")->AsBool();
  trial.summary.in_recovery = json->Find("in_recovery")->AsBool();
  trial.summary.failed_tests = FailedTestsFromJson(*json->Find("failed_tests"));
  trial.is_restored = json->Find("is_restored")->AsBool();
  trial.events = json->Find("events")->AsUint();
  trial.is_expensive = json->Find("is_expensive")->AsBool();
  trial.has_unknown_outcome = json->Find("has_unknown_outcome")->AsBool();
  trial.report = json->Take("report");
  if (!json->Find("lines")->is_null()) MergeLines(*json->Find("lines"), lines);
  const Json& details = *json->Find("details");
  if (absl::Status status = details.is_null() ? absl::OkStatus() : ParseDetails(details, config, &trial);
      !status.ok()) {
    return status;
  }
  return trial;
}

}  // namespace gyre
