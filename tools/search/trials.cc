#include "tools/search/trials.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/history/history_files.h"
#include "tools/base/console.h"
#include "tools/base/interrupt.h"
#include "tools/resolve/run_options.h"
#include "tools/run/cores.h"
#include "tools/run/run.h"
#include "tools/run/saved_start.h"
#include "tools/run/workload_program.h"
#include "tools/search/sweep/line_coverage.h"
#include "tools/trace/recorder.h"

namespace gyre {
namespace {

constexpr size_t kWhatColumns = 150;
constexpr char kNoSuccess[] = "no-success";  // the stats checker's

// Records each decision as [kind, key, value, at, message, of_client].
class DecisionLog {
 public:
  void Listen(RunSurroundings* surroundings) {
    surroundings->sent = [this](const Message& message, const Roster& roster) {
      of_client_ = roster.role(message.src) == NodeRole::kClient || roster.role(message.dest) == NodeRole::kClient;
      message_ = Concat(roster.name(message.src), " -> ", roster.name(message.dest), " ", message.body);
    };
    surroundings->decided = [this](const Decision& decision) {
      const bool of_message = IsOfMessage(decision);
      decisions_.emplace_back(Json::Array{decision.kind, decision.key, decision.value, decision.at,
                                          of_message ? Shortened(message_, kWhatColumns) : "",
                                          of_message && of_client_});
    };
  }

  Json::Array Take() { return std::move(decisions_); }

 private:
  std::string message_;     // the last that was sent
  bool of_client_ = false;  // that one
  Json::Array decisions_;
};

TakenDecision DecisionFromJson(const Json& json) {
  const Json::Array& parts = json.AsArray();
  return {{parts[0].AsString(), parts[1].AsString(), parts[2].AsInt(), parts[3].AsInt()},
          parts[4].AsString(),
          parts[5].AsBool()};
}

// An operation is decided on just before it is invoked, so both are in one order.
void AddOperations(const RunConfig& config, Trial* trial) {
  std::vector<Operation> operations = OperationsIn(*trial->history, CheckOptionsOf(config));
  size_t next = 0;
  for (TakenDecision& taken : trial->decisions) {
    const bool invokes = taken.decision.kind == "operation" && taken.decision.value != 0;
    if (invokes && next < operations.size()) taken.operation = std::move(operations[next++]);
  }
}

// REQUIRES: there is an anomaly.
const Anomaly& Earliest(const std::vector<Anomaly>& anomalies) { return *EarliestOf(anomalies, anomalies[0].kind); }

Json ObjectOf(const Anomaly& anomaly) {
  for (const char* name : {"element", "key"}) {
    if (const Json* object = anomaly.witness.Find(name)) return Json::ObjectOf({{name, *object}});
  }
  return Json::ObjectOf({{"kind", anomaly.kind}});
}

// [subject, shown, object, headline, operations...]
Json FirstFailureOf(const RunConfig& config, const RunResult& result, const RunSummary& summary,
                    FailureLocator locate) {
  const Anomaly* anomaly = result.anomalies.empty() ? nullptr : &Earliest(result.anomalies);
  const FailureLocation location = locate(config, result, anomaly);
  if (anomaly != nullptr) {
    Json::Array json{location.subject, location.shown.ns(), ObjectOf(*anomaly), location.headline};
    json.insert(json.end(), location.operations.begin(), location.operations.end());
    return json;
  }
  for (const RunFinding& finding : result.simulation.findings) {
    if (!finding.invalidates || finding.kind != summary.anomaly) continue;
    return Json::Array{finding.node, finding.time.ns(), nullptr, location.headline};
  }
  return Json::Array{"", Instant::Max().ns(), nullptr, location.headline};
}

std::string DigestsOf(const RunSummary& run) { return Concat(run.digest, " ", run.call_digest); }

RunSurroundings InWorker(int core, const std::shared_ptr<SavedStart>& start) {
  RunSurroundings surroundings;
  surroundings.core = core;
  surroundings.saved_start = start.get();
  return surroundings;
}

// REQUIRES: not both `named` and `report`.
std::string RunAndSend(const RunConfig& config, RunSurroundings surroundings, Describer describe, bool named,
                       const std::function<Json(Trace recorded)>& report = nullptr, FailureLocator locate = nullptr,
                       const LineReport* known_lines = nullptr) {
  LineReport lines = known_lines == nullptr ? LineReport() : *known_lines;
  surroundings.line_report = &lines;
  surroundings.needs_manifest = false;
  surroundings.command = ShellCommand(config);
  DecisionLog log;
  if (named) log.Listen(&surroundings);
  TraceRecorder recorder;
  if (report) RecordWith(&recorder, &surroundings);
  absl::StatusOr<RunResult> result = Run(config, surroundings);
  // The snapshot could not be restored.
  if (absl::IsDataLoss(result.status()) && surroundings.saved_start != nullptr) {
    return RunAndSend(config, InWorker(surroundings.core, nullptr), describe, named, report, locate, known_lines);
  }
  if (!result.ok()) {
    const char* const field = IsWorkloadMistake(result.status()) ? "mistake" : "failure";
    return Json::ObjectOf({{field, std::string(result.status().message())}}).Dump();
  }
  if (describe != nullptr) describe(config, "", &*result);
  Json::Array witness;
  Json::Array earliest;
  if (named && !result->anomalies.empty()) {
    for (const int64_t position : NamedOperations(result->anomalies[0].witness)) witness.push_back(position);
    for (const int64_t position : NamedOperations(Earliest(result->anomalies).witness)) earliest.push_back(position);
  }
  Json::Array objects;
  for (const Anomaly& anomaly : result->anomalies) objects.push_back(ObjectOf(anomaly));
  const RunSummary summary = Summarize(config, *result);
  return Json::ObjectOf({{"result", ToJson(summary)},
                         {"at_end", summary.at_end},
                         {"site_by_last_line", summary.site_by_last_line},
                         {"failed_tests", ToJson(summary.failed_tests)},
                         {"lines", known_lines == nullptr ? Json() : NewLines(*known_lines, lines)},
                         {"main_start", result->simulation.main_start.ns()},
                         {"witness", std::move(witness)},
                         {"earliest_witness", std::move(earliest)},
                         {"first", locate != nullptr ? FirstFailureOf(config, *result, summary, locate) : Json()},
                         {"history", named ? PrintHistory(result->simulation.history, HistoryFormat::kJsonLines) : ""},
                         {"objects", std::move(objects)},
                         {"report", report ? report(recorder.Take()) : Json()},
                         {"decisions", log.Take()}})
      .Dump();
}

absl::StatusOr<Trial> Receive(const WorkerPool::Ended& ended, Json* report, LineReport* lines) {
  absl::StatusOr<Json> json = ParseJson(ended.line);
  if (!json.ok()) return absl::InternalError("a trial run hit a bug in gyre; see the message above");
  if (const Json* failure = json->Find("failure")) return absl::FailedPreconditionError(failure->AsString());
  if (const Json* mistake = json->Find("mistake")) return absl::UnknownError(mistake->AsString());
  absl::StatusOr<RunSummary> summary = SummaryFromJson(*json->Find("result"));
  if (!summary.ok()) return summary.status();
  Trial trial;
  trial.summary = *std::move(summary);
  trial.summary.at_end = json->Find("at_end")->AsBool();
  trial.summary.site_by_last_line = json->Find("site_by_last_line")->AsString();
  trial.summary.failed_tests = FailedTestsFromJson(*json->Find("failed_tests"));
  if (!json->Find("lines")->is_null()) MergeLines(*json->Find("lines"), lines);
  for (const Json& each : json->Find("decisions")->AsArray()) trial.decisions.push_back(DecisionFromJson(each));
  if (const std::string& text = json->Find("history")->AsString(); !text.empty()) {
    absl::StatusOr<History> history = ParseHistory(text, HistoryFormat::kJsonLines);
    if (!history.ok()) return history.status();
    trial.history = std::make_shared<const History>(*std::move(history));
  }
  trial.main_start = Instant(json->Find("main_start")->AsInt());
  for (const Json& each : json->Find("witness")->AsArray()) trial.witness.push_back(each.AsInt());
  for (const Json& each : json->Find("earliest_witness")->AsArray()) trial.earliest_witness.push_back(each.AsInt());
  if (const Json* first = json->Find("first"); first->is_array()) {
    const Json::Array& parts = first->AsArray();
    trial.first = {{parts[0].AsString(), {}, Instant(parts[1].AsInt()), parts[3].AsString()}, parts[2]};
    for (size_t i = 4; i < parts.size(); ++i) trial.first.operations.push_back(parts[i].AsInt());
  }
  trial.objects = json->Find("objects")->AsArray();
  if (report != nullptr) *report = json->Take("report");
  return trial;
}

}  // namespace

const Anomaly* EarliestOf(const std::vector<Anomaly>& anomalies, const std::string& kind) {
  const auto end = [](const Anomaly& anomaly) {
    const std::vector<int64_t> named = NamedOperations(anomaly.witness);
    return named.empty() ? INT64_MAX : named.back();
  };
  const Anomaly* earliest = nullptr;
  for (const Anomaly& anomaly : anomalies) {
    if (anomaly.kind == kind && (earliest == nullptr || end(anomaly) < end(*earliest))) earliest = &anomaly;
  }
  return earliest;
}

bool FailsLike(const RunSummary& failure, const RunSummary& run) {
  return IsSameFailure(failure, run) && (run.at_end || !failure.at_end);
}

absl::Status CheckFailsAsRecorded(const RunSummary& recorded, const RunSummary& now) {
  if (recorded.valid != Validity::kInvalid) return absl::OkStatus();
  if (now.valid != Validity::kInvalid) {
    return absl::AbortedError(Concat("The run no longer fails: it was ", NameOfFailure(recorded), ", and is ",
                                     ToString(now.valid), " now."));
  }
  // Seed files do not keep the site.
  const bool same_site = recorded.site.empty() || recorded.site == now.site || recorded.site == now.site_by_last_line;
  if (recorded.anomaly == now.anomaly && same_site) return absl::OkStatus();
  return absl::AbortedError(Concat("The run now fails differently: it was ", NameOfFailure(recorded), ", and is ",
                                   NameOfFailure(now), " now: ", now.text));
}

bool Reaches(Bar bar, const RunSummary& failure, const RunSummary& run) {
  switch (run.valid) {
    case Validity::kValid:
      return true;
    case Validity::kUnknown:
      return (bar == Bar::kShowsNothing && run.reason == ToString(EndReason::kCompleted)) ||
             (run.anomaly == kNoSuccess && failure.anomaly != kNoSuccess);
    case Validity::kInvalid:
      return run.anomaly == kNoSuccess && failure.anomaly != kNoSuccess;
  }
  return false;
}

ExitStatus StatusOf(const absl::Status& failure) {
  if (failure.ok()) return ExitStatus::kValid;
  return absl::IsInternal(failure) ? ExitStatus::kBug : ExitStatus::kUsage;
}

RunConfig WithOverrides(const RunConfig& config, std::string_view kind, const std::vector<Decision>& overrides) {
  RunConfig changed = config;
  std::erase_if(changed.overrides, [&](const Decision& each) { return each.kind == kind; });
  changed.overrides.insert(changed.overrides.end(), overrides.begin(), overrides.end());
  return changed;
}

std::vector<Decision> OverridesOf(const RunConfig& config, std::string_view kind) {
  std::vector<Decision> overrides;
  for (const Decision& each : config.overrides) {
    if (each.kind == kind) overrides.push_back(each);
  }
  return overrides;
}

std::vector<Decision> DelaysOfStart(const Trial& trial) {
  std::vector<Decision> delays;
  for (const TakenDecision& taken : trial.decisions) {
    const bool is_of_start = trial.summary.packets > 0 && Instant(taken.decision.at) < trial.main_start;
    if (is_of_start && taken.decision.kind == "delay") delays.push_back(taken.decision);
  }
  return delays;
}

Trials::Trials(const JobOptions& pool, Clock::time_point deadline)
    : jobs_(pool.count()), deadline_(deadline), phase_deadline_(deadline) {}

Trials::Trials(const SearchOptions& options)
    : Trials(options.pool, Clock::now() + std::chrono::nanoseconds(options.time_budget.ns())) {}

void Trials::BeginPhase(double share) {
  const Clock::time_point now = Clock::now();
  const auto part = std::chrono::duration<double>(deadline_ - now) * share;
  phase_deadline_ = share < 1 && deadline_ != Clock::time_point::max()
                        ? now + std::chrono::duration_cast<Clock::duration>(part)
                        : deadline_;
}

uint64_t Trials::runs_left() const {
  const std::chrono::duration<double> past = Clock::now() - begun_, left = deadline_ - Clock::now();
  if (runs_ == 0 || past.count() <= 0 || deadline_ == Clock::time_point::max()) return UINT64_MAX;
  return static_cast<uint64_t>(std::max(left.count(), 0.0) / past.count() * static_cast<double>(runs_));
}

bool Trials::stopped() const { return Interrupted() || !failure_.ok() || Clock::now() >= phase_deadline_; }

absl::StatusOr<Trial> Trials::ResultOf(const WorkerPool::Ended& ended, Json* report) {
  ++runs_;
  cpu_seconds_ += ended.cpu_seconds;
  if (progress) progress();
  absl::StatusOr<Trial> trial = Receive(ended, report, lines);
  // A changed run may break an assumption of the user's workload, such as a nonempty history. The search skips it.
  if (!has_trial_ || !IsWorkloadMistake(trial.status())) failure_.Update(trial.status());
  if (trial.ok() && (saves_starts_ || has_used_snapshot_)) digests_.insert(DigestsOf(trial->summary));
  has_trial_ = has_trial_ || trial.ok();
  return trial;
}

void Trials::UseSnapshots(const RunSummary& recorded) {
  saves_starts_ = ProbeSnapshots() == 0;
  digests_.insert(DigestsOf(recorded));
}

bool Trials::IsConfirmedBy(const RunSummary& rerun) const {
  return !has_used_snapshot_ || digests_.contains(DigestsOf(rerun));
}

absl::StatusOr<Trial> Trials::Once(const RunConfig& config, FailureLocator locate) {
  const bool saves = saves_starts_ && !stopped() && !FitsSavedStart(config, InWorker(-1, start_));
  absl::StatusOr<Trial> trial = saves ? SaveStartAndRun(config, locate) : RunInChild(config, locate);
  if (trial.ok()) AddOperations(config, &*trial);
  return trial;
}

// Starts the cluster in this process, so that all workers inherit the snapshot.
absl::StatusOr<Trial> Trials::SaveStartAndRun(const RunConfig& config, FailureLocator locate) {
  start_ = std::make_shared<SavedStart>();
  RunSurroundings surroundings;
  surroundings.save_start = start_.get();
  surroundings.interrupted = InterruptFlag();
  AllowedCores();
  WorkerPool::Ended own;
  own.line = RunAndSend(config, surroundings, describe, true, nullptr, locate);
  Unpin();
  if (Interrupted()) return absl::CancelledError("Interrupted.");
  if (!start_->is_saved) {
    saves_starts_ = false;
    return ResultOf(own);
  }
  const size_t known = digests_.size();
  absl::StatusOr<Trial> trial = RunInChild(config, locate);
  if (trial.ok() && digests_.size() != known) {
    // No run from the beginning has had these digests yet. The program may have changed, or the copy is not exact.
    const std::string restored = DigestsOf(trial->summary);
    std::shared_ptr<SavedStart> start = std::exchange(start_, nullptr);
    --runs_;
    trial = RunInChild(config, locate);
    saves_starts_ = trial.ok() && DigestsOf(trial->summary) == restored;
    if (saves_starts_) start_ = std::move(start);
  }
  has_used_snapshot_ = has_used_snapshot_ || saves_starts_;
  return trial;
}

absl::StatusOr<Trial> Trials::RunInChild(const RunConfig& config, FailureLocator locate) {
  WorkerPool pool(1, [&](uint64_t, int core) {
    return RunAndSend(config, InWorker(core, start_), describe, true, nullptr, locate);
  });
  if (absl::Status status = pool.Start(0); !status.ok()) return status;
  WorkerPool::Ended ended;
  while (!pool.WaitOne(&ended)) {
    if (Interrupted()) return absl::CancelledError("Interrupted.");
  }
  return ResultOf(ended);
}

std::optional<size_t> Trials::First(size_t count, absl::FunctionRef<RunConfig(size_t i)> make,
                                    absl::FunctionRef<bool(const RunSummary& summary)> wanted) {
  return FirstTrial(count, make, [&](const Trial& trial) { return wanted(trial.summary); });
}

std::optional<size_t> Trials::FirstTrial(size_t count, absl::FunctionRef<RunConfig(size_t i)> make,
                                         absl::FunctionRef<bool(const Trial& trial)> wanted) {
  WorkerPool pool(jobs_, [&](uint64_t i, int core) {
    return RunAndSend(make(i), InWorker(core, start_), describe, false, nullptr, nullptr, lines);
  });
  std::optional<size_t> best;
  size_t next = 0;
  std::vector<size_t> open;  // begun and not ended
  while (!stopped()) {
    // Those behind one that will do need not be known.
    const bool waits = best.has_value() && std::none_of(open.begin(), open.end(), [&](size_t i) { return i < *best; });
    if (waits) return best;
    if (next < count && !best.has_value() && !pool.full()) {
      if (!pool.Start(next).ok()) break;
      open.push_back(next++);
      continue;
    }
    if (pool.idle()) break;
    WorkerPool::Ended ended;
    if (!pool.WaitOne(&ended)) continue;
    std::erase(open, ended.job);
    const absl::StatusOr<Trial> trial = ResultOf(ended);
    if (trial.ok() && wanted(*trial) && (!best.has_value() || ended.job < *best)) best = ended.job;
  }
  return best;
}

std::vector<RunSummary> Trials::All(size_t count, absl::FunctionRef<RunConfig(size_t i)> make) {
  std::vector<RunSummary> summaries;
  for (Examined& run : Examine(count, make, nullptr)) summaries.push_back(std::move(run.trial.summary));
  return summaries;
}

std::vector<Trials::Examined> Trials::Examine(size_t count, absl::FunctionRef<RunConfig(size_t i)> make,
                                              const std::function<Json(Trace recorded)>& report) {
  WorkerPool pool(jobs_, [&](uint64_t i, int core) {
    return RunAndSend(make(i), InWorker(core, start_), describe, false, report);
  });
  std::vector<Examined> runs;
  size_t next = 0;
  while (!stopped() && (next < count || !pool.idle())) {
    if (next < count && !pool.full()) {
      if (!pool.Start(next++).ok()) break;
      continue;
    }
    WorkerPool::Ended ended;
    if (!pool.WaitOne(&ended)) continue;
    Json reported;
    absl::StatusOr<Trial> trial = ResultOf(ended, &reported);
    if (trial.ok()) runs.push_back({ended.job, *std::move(trial), std::move(reported)});
  }
  std::sort(runs.begin(), runs.end(), [](const Examined& a, const Examined& b) { return a.number < b.number; });
  return runs;
}

}  // namespace gyre
