#include "tools/run/summary.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "checkers/recovery_operations.h"
#include "tools/run/figures.h"
#include "tools/run/run_coverage.h"

namespace gyre {
namespace {

bool ShownAtEnd(const RunConfig& config, const RunResult& result) {
  const History& history = result.simulation.history;
  const std::vector<int64_t> named = OperationsOfFailure(result);
  return std::any_of(named.begin(), named.end(), [&](int64_t position) {
    const size_t at = static_cast<size_t>(position);
    if (at >= history.size() || history[at].type != OpType::kInvoke) return false;
    // An operation of a script may wait for its client until after the time limit. Trials have no time limit.
    if (config.script.has_value() || config.has_trials) return history[at].final || history[at].recovery;
    return history[at].time >= result.simulation.main_start + config.time_limit;
  });
}

// Whether a node has stalled without any fault, and no operation of the load has failed since.
bool StallsOnlyInRecovery(const RunResult& result) {
  const RunFinding* finding = FirstProblemOf(result).finding;
  const Json* served = finding == nullptr || !finding->facts.Find("cause") ? nullptr : finding->facts.Find("served_ns");
  return served != nullptr && std::ranges::none_of(result.simulation.history.ops(), [&](const Op& op) {
           const bool has_failed = op.type == OpType::kFail || op.type == OpType::kInfo;
           return has_failed && !op.recovery && !op.final &&
                  (op.process == kNemesis || op.time.ns() >= served->AsInt());
         });
}

// The member `name` if it is of the kind that T needs.
template <typename T>
bool Read(const Json& json, const char* name, T* place) {
  const Json* value = json.Find(name);
  if (value == nullptr) return false;
  if constexpr (std::is_same_v<T, std::string>) {
    if (value->is_null()) return true;
    if (!value->is_string()) return false;
    *place = value->AsString();
  } else if constexpr (std::is_same_v<T, uint64_t>) {
    if (!IsCount(*value)) return false;
    *place = value->AsUint();
  } else {
    if (!value->is_number() || value->kind() == Json::Kind::kBigInteger) return false;
    *place = value->AsDouble();
  }
  return true;
}

bool ReadValidity(const Json& json, Validity* valid) {
  const Json* value = json.Find("valid");
  if (value == nullptr) return false;
  for (const Validity each : {Validity::kValid, Validity::kUnknown, Validity::kInvalid}) {
    if (!(*value == ToJson(each))) continue;
    *valid = each;
    return true;
  }
  return false;
}

Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

}  // namespace

bool IsCount(const Json& json) {
  return json.kind() == Json::Kind::kUint || (json.is_int() && json.AsInt() >= 0);
}

RunSummary Summarize(const RunConfig& config, const RunResult& result) {
  RunSummary summary;
  summary.seed = config.seed;
  summary.has_costly_start = result.has_costly_start;
  summary.is_varied = config.is_varied;
  summary.valid = result.valid;
  summary.obligations = result.obligations;
  summary.reason = std::string(ToString(result.simulation.reason));
  summary.grade = result.grade;
  summary.leak = result.leak;
  if (result.simulation.reason != EndReason::kStuck && result.simulation.reason != EndReason::kInterrupted) {
    summary.digest = result.simulation.digest.Hex();
    summary.call_digest = result.call_digest;
  }
  summary.virtual_time = Duration(result.simulation.end.ns());
  summary.wall_seconds = result.wall_seconds;
  const std::vector<int64_t> named = OperationsOfFailure(result);
  const Anomaly* anomaly = FirstProblemOf(result).anomaly;
  const bool is_marked = anomaly != nullptr && anomaly->witness.Find("in-recovery") != nullptr &&
                         (named.empty() || anomaly->witness.Find("events") != nullptr);
  summary.in_recovery =
      is_marked || (named.empty() ? StallsOnlyInRecovery(result)
                                  : std::cmp_greater_equal(named.back(), StartOfRecovery(result.simulation.history)));
  for (const Op& op : result.simulation.history.ops()) {
    if (op.type == OpType::kInvoke && op.process != kNemesis && (!op.recovery || summary.in_recovery))
      ++summary.operations;
  }
  summary.messages = result.simulation.net.all.messages;
  summary.packets = result.simulation.packets;
  summary.coverage = CoverageOf(config, result.simulation);
  summary.coverage.figures = FiguresOf(config, result.simulation, result.results);
  summary.text = result.text;
  summary.failed_tests = result.failed_tests;
  summary.docker = result.docker;
  summary.unpaused = result.unpaused;
  summary.paused_threads = result.paused_threads;
  summary.failure = FailureOf(result);
  summary.at_end = ShownAtEnd(config, result);
  return summary;
}

Json ToJson(const RunSummary& summary) {
  Json json = Json::ObjectOf({{"valid", ToJson(summary.valid)},
                              {"seed", summary.seed},
                              {"varied", summary.is_varied},
                              {"grade", summary.grade},
                              {"digest", TextOrNull(summary.digest)},
                              {"call_digest", TextOrNull(summary.call_digest)},
                              {"virtual_s", static_cast<double>(summary.virtual_time.ns()) / 1e9},
                              {"wall_s", summary.wall_seconds},
                              {"operations", summary.operations},
                              {"messages", summary.messages},
                              {"packets", summary.packets},
                              {"store", TextOrNull(summary.store)},
                              {"reason", summary.reason},
                              {"leak", TextOrNull(summary.leak)},
                              {"doublecheck", TextOrNull(summary.doublecheck)}});
  AddToJson(summary.failure, &json);
  json.Set("text", TextOrNull(summary.text));
  if (!summary.obligations.empty()) json.Set("obligations", ToJson(summary.obligations));
  if (!summary.unpaused.empty()) json.Set("unpaused", Json::Array(summary.unpaused.begin(), summary.unpaused.end()));
  if (summary.paused_threads.has_value()) json.Set("paused_threads", *summary.paused_threads);
  if (const std::optional<DockerUse>& use = summary.docker; use.has_value()) {
    const Json::Array notes(use->notes.begin(), use->notes.end());
    json.Set("docker", Json::ObjectOf({{"containers", use->containers}, {"faults", use->faults}, {"notes", notes}}));
  }
  return json;
}

Json ToJsonWithCoverage(const RunSummary& summary) {
  Json json = ToJson(summary);
  json.Set("coverage", ToJson(summary.coverage));
  return json;
}

absl::StatusOr<RunSummary> SummaryFromJson(const Json& json) {
  RunSummary summary;
  double virtual_seconds = 0;
  std::optional<Failure> failure = FailureFromJson(json);
  if (!ReadValidity(json, &summary.valid) || !Read(json, "seed", &summary.seed) ||
      !Read(json, "grade", &summary.grade) || !Read(json, "digest", &summary.digest) ||
      !Read(json, "call_digest", &summary.call_digest) || !Read(json, "virtual_s", &virtual_seconds) ||
      !Read(json, "wall_s", &summary.wall_seconds) || !Read(json, "operations", &summary.operations) ||
      !Read(json, "messages", &summary.messages) ||
      !Read(json, "packets", &summary.packets) ||
      !Read(json, "store", &summary.store) || !Read(json, "reason", &summary.reason) ||
      !Read(json, "leak", &summary.leak) ||
      !Read(json, "doublecheck", &summary.doublecheck) || !failure.has_value() || !Read(json, "text", &summary.text)) {
    return absl::InvalidArgumentError("not the result of a run from this version of gyre");
  }
  summary.failure = *std::move(failure);
  summary.obligations = ObligationsFromJson(json.Field("obligations")).value_or(Obligations());
  summary.is_varied = json.Field("varied") == Json(true);
  if (const Json* docker = json.Find("docker"); docker != nullptr) {
    DockerUse& use = summary.docker.emplace();
    Read(*docker, "containers", &use.containers);
    Read(*docker, "faults", &use.faults);
    if (const Json* notes = docker->Find("notes"); notes != nullptr) use.notes = TextsOf(*notes);
  }
  if (const Json* unpaused = json.Find("unpaused"); unpaused != nullptr) {
    for (const std::string& name : TextsOf(*unpaused)) summary.unpaused.insert(name);
  }
  if (const Json* paused = json.Find("paused_threads")) summary.paused_threads = *paused == Json(true);
  constexpr double kLongest = 1e9;
  if (virtual_seconds < 0 || virtual_seconds > kLongest) return absl::InvalidArgumentError(
      "its virtual time is out of range");
  summary.virtual_time = Duration(static_cast<int64_t>(virtual_seconds * 1e9 + 0.5));
  if (const Json* member = json.Find("coverage"); member != nullptr) {
    absl::StatusOr<Coverage> coverage = CoverageFromJson(*member);
    if (!coverage.ok()) return coverage.status();
    summary.coverage = *std::move(coverage);
  }
  return summary;
}

FailureMatch MatchOf(const Failure& saved, const RunSummary& run, bool is_edited) {
  if (run.valid != Validity::kInvalid) return FailureMatch::kOther;
  const FailureMatch match = Compare(saved, run.failure, is_edited);
  const std::string& test = saved.listed_test.empty() ? saved.test : saved.listed_test;
  // After a crash, any test may fail.
  const bool has_test = !test.empty() && run.failure.symptom.empty() && TestList{run.failed_tests.names}.HasRun(test);
  return match == FailureMatch::kOther && has_test ? FailureMatch::kSameTest : match;
}

void MakeUnknown(const std::string& text, RunSummary* summary) {
  WithdrawViolations(text, &summary->obligations);
  if (VerdictOf(summary->obligations) == Validity::kValid)
    summary->obligations.push_back({"test", Obligation::State::kUnchecked, text});
  summary->valid = VerdictOf(summary->obligations);
  summary->text = text;
}

ExitStatus StatusOf(const RunSummary& summary) {
  if (summary.reason == ToString(EndReason::kInterrupted)) return ExitStatus::kInterrupted;
  switch (summary.valid) {
    case Validity::kValid:
      return ExitStatus::kValid;
    case Validity::kInvalid:
      return ExitStatus::kInvalid;
    case Validity::kUnknown:
      return ExitStatus::kUnknown;
  }
  return ExitStatus::kUnknown;
}

}  // namespace gyre
