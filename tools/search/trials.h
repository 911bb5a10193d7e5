// Trials: the many runs of a search, in child processes side by side, and what each came to. What a search finds does
// not depend on how many run at a time: candidates have an order, and the first of them that will do is taken. One
// thread.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "sim/host/source/line_report.h"
#include "tools/run/run_result.h"
#include "tools/run/summary.h"
#include "tools/run/worker_pool.h"
#include "tools/trace/operation.h"
#include "tools/trace/trace.h"

namespace gyre {

// A decision that a run took, with its subject.
struct TakenDecision {
  Decision decision;
  std::string message = {};  // that it is about: "n1 -> n2 {...}"
  bool of_client = false;    // of a message from or to a client, which is never lost by chance
  std::optional<Operation> operation = {};  // that it invoked; points into Trial::history
};
// The position of the invocation in the history; -1 for other decisions.
inline int64_t PositionOf(const TakenDecision& taken) {
  return taken.operation ? int64_t{taken.operation->invoke} : -1;
}
// When the client learned whether the operation took effect, in ns; -1 if it never did.
inline int64_t AnsweredAt(const TakenDecision& taken) {
  return taken.operation && taken.operation->end != OpType::kInfo ? taken.operation->to.ns() : -1;
}

// Where a failure shows.
struct FailureLocation {
  std::string subject = {};              // "key 3"
  std::vector<int64_t> operations = {};  // positions of their invocations; none for a finding
  Instant shown = Instant::Max();
  std::string headline = {};  // only passed on to the report
};
// Called in the child process. `anomaly` is nullptr if the run fails by a finding.
using FailureLocator = FailureLocation (*)(const RunConfig& config, const RunResult& result, const Anomaly* anomaly);

// The earliest failure of the kind that makes a run invalid.
struct FirstFailure : FailureLocation {
  Json object;  // {"key": 3}, {"element": 7}, or else {"kind": "G1a"}; null for a finding
};

struct Trial {
  RunSummary summary;
  std::shared_ptr<const History> history;
  std::vector<TakenDecision> decisions;  // in order
  Instant main_start;                    // when the main phase began
  // Of the first anomaly: where in the history the operations are that its witness names, ascending.
  std::vector<int64_t> witness;
  // The same of that anomaly of its kind whose last operation is the earliest: a run may fail at several objects.
  std::vector<int64_t> earliest_witness;
  FirstFailure first;
  Json::Array objects;  // of all anomalies, as FirstFailure::object
};

// The anomaly of that kind whose witness ends first, or nullptr.
const Anomaly* EarliestOf(const std::vector<Anomaly>& anomalies, const std::string& kind);

// Whether two runs fail the same way: invalid, of the same kind, and crashed at the same place if they did. Where one
// shows it by what was asked at the end, so must the other: before, a right system may not be there yet.
bool FailsLike(const RunSummary& failure, const RunSummary& run);

// An error (aborted) if a run that was recorded as a failure does not fail any more, or in another way.
absl::Status CheckFailsAsRecorded(const RunSummary& recorded, const RunSummary& now);

// What a run must show to stand for one that does not fail as `failure` does.
enum class Bar {
  // Nothing was found of what a run must keep to: it is valid, or all that is wrong, and was not with `failure`, is
  // that some kind of operation never succeeded, which says little of a run of few operations.
  kPasses,
  kShowsNothing,  // the same, or that nothing was seen at all: a run without its one read
};
bool Reaches(Bar bar, const RunSummary& failure, const RunSummary& run);

// What a command ends with whose search met `failure`: 0 for none.
ExitStatus StatusOf(const absl::Status& failure);

// A copy of `config` in which the overrides of `kind` are `overrides`.
RunConfig WithOverrides(const RunConfig& config, std::string_view kind, const std::vector<Decision>& overrides);
// Those that it has, in order.
std::vector<Decision> OverridesOf(const RunConfig& config, std::string_view kind);

// The delays before the main phase, if the nodes use sockets. As overrides they keep the expensive start of real
// servers unchanged when a search changes the network.
std::vector<Decision> DelaysOfStart(const Trial& trial);

struct SnapshotOptions {
  bool is_off = Option(&is_off, false, {.name = "no-snapshots", .help = "Start the cluster again for each run"});
};
inline constexpr char kSnapshotDiffers[] =
    "\nA run from a snapshot differed from its replay. Searching again with --no-snapshots.\n\n";

// The options of commands that search.
struct SearchOptions {
  JobOptions pool;
  Duration time_budget = Option(&time_budget, Seconds(60), {.name = "time-budget",
                                                            .takes = "SECONDS",
                                                            .help = "Real-time limit for the search"});
};

// `directory` has the run's files, or is empty.
using Describer = void (*)(const RunConfig& config, const std::string& directory, RunResult* result);

class Trials {
 public:
  using Clock = std::chrono::steady_clock;

  // No run begins after `deadline`, after Ctrl-C, or after a run without a result.
  Trials(const JobOptions& pool, Clock::time_point deadline);
  explicit Trials(const SearchOptions& options);

  // From now on Once saves the start of its run, and runs that start in the same way restore it. `recorded` is the
  // result of a run without a snapshot.
  void UseSnapshots(const RunSummary& recorded);
  // False if snapshots were used and no trial had the digests of `rerun`, which repeats a trial without a snapshot.
  bool IsConfirmedBy(const RunSummary& rerun) const;

  // One run, with its decisions. Errors are the machine's, or that there is no more time. Trial::first needs `locate`.
  absl::StatusOr<Trial> Once(const RunConfig& config, FailureLocator locate = nullptr);
  // The first of `count` candidates that `wanted` wants.
  std::optional<size_t> First(size_t count, absl::FunctionRef<RunConfig(size_t i)> make,
                              absl::FunctionRef<bool(const RunSummary& summary)> wanted);
  // The same for a wish that needs Trial::objects.
  std::optional<size_t> FirstTrial(size_t count, absl::FunctionRef<RunConfig(size_t i)> make,
                                   absl::FunctionRef<bool(const Trial& trial)> wanted);
  // What becomes of each; fewer when there is no more time.
  std::vector<RunSummary> All(size_t count, absl::FunctionRef<RunConfig(size_t i)> make);

  struct Examined {
    size_t number = 0;
    Trial trial;  // its summary and objects
    Json report;
  };
  // The same, with a report on each run's trace. `report` is called in the child process that made the run.
  std::vector<Examined> Examine(size_t count, absl::FunctionRef<RunConfig(size_t i)> make,
                                const std::function<Json(Trace recorded)>& report);

  // From now on no more than `share` of the time that is left may be used, until the next phase begins.
  void BeginPhase(double share);

  // How many more runs there is time for, at the pace so far.
  uint64_t runs_left() const;

  // The whole time budget, to the nearest minute.
  int64_t minutes() const { return std::chrono::round<std::chrono::minutes>(deadline_ - begun_).count(); }
  uint64_t runs() const { return runs_; }
  // What all runs used, with their nodes.
  double cpu_seconds() const { return cpu_seconds_; }
  // Whether the phase's time is over, all is interrupted, or a run had no result.
  bool stopped() const;
  // Why a run had no result: its program could not be started, or gyre crashed. Such a run neither fails nor passes, so
  // what a search would conclude from it is worth nothing.
  const absl::Status& failure() const { return failure_; }
  // Called after each run.
  std::function<void()> progress;
  // Called in the child process, to give a summary its `text` and `leak`. Without it, both are empty.
  Describer describe = nullptr;
  LineReport* lines = nullptr;  // borrowed; First adds the report of each run

 private:
  absl::StatusOr<Trial> ResultOf(const WorkerPool::Ended& ended, Json* report = nullptr);
  absl::StatusOr<Trial> RunInChild(const RunConfig& config, FailureLocator locate);
  absl::StatusOr<Trial> SaveStartAndRun(const RunConfig& config, FailureLocator locate);

  const size_t jobs_;
  const Clock::time_point begun_ = Clock::now();
  const Clock::time_point deadline_;
  Clock::time_point phase_deadline_;
  uint64_t runs_ = 0;
  bool has_trial_ = false;  // some run ended without an error
  double cpu_seconds_ = 0;
  absl::Status failure_;
  bool saves_starts_ = false;
  bool has_used_snapshot_ = false;
  std::shared_ptr<SavedStart> start_;  // nullptr: none
  std::set<std::string> digests_;      // of the recorded run and of all trials
};

}  // namespace gyre
