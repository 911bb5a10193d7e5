// Trials: runs the candidates of a search in parallel, within a time budget, and caches their results. Candidates have
// an order, and the first match counts. So results do not depend on the number of jobs. One thread.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "tools/run/worker_pool.h"
#include "tools/search/start_cache.h"
#include "tools/search/trial.h"

namespace gyre {

// The exit status of a command whose search met `failure`: 0 for none.
ExitStatus StatusOf(const absl::Status& failure);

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

class Trials {
 public:
  using Clock = std::chrono::steady_clock;
  using Make = absl::FunctionRef<RunConfig(size_t i)>;
  struct Numbered {
    size_t number = 0;
    Trial trial;
  };

  // Running candidates are killed at `deadline`, after Ctrl-C, and after a run without a result.
  Trials(const JobOptions& pool, Clock::time_point deadline);
  explicit Trials(const SearchOptions& options);
  ~Trials();

  // From now on, runs share a snapshot of their start, and the workload program outside the simulation. `recorded` is
  // the result of a run without either.
  void ShareStarts(const RunSummary& recorded);
  // From now on, runs use the starts and the programs of `cache`. A run with a start seed also saves its start there.
  // The caller must repeat a failure without them.
  void ShareUnchecked(std::shared_ptr<StartCache> cache) { starts_ = std::move(cache); }
  // Replaces the saved starts by that of `config`, if a snapshot can hold it. The caller must repeat a failure too.
  void ShareUncheckedStart(const RunConfig& config);
  // nullptr if runs share nothing.
  const std::shared_ptr<StartCache>& starts() const { return starts_; }
  bool has_shared() const { return has_restored_ || (starts_ != nullptr && starts_->has_reused_program()); }
  // False if runs shared their start, and none had the digests of `rerun`, which repeats a trial from its beginning.
  bool IsConfirmedBy(const RunSummary& rerun) const;

  // One run with its details. It saves a new snapshot if the run starts differently. An error is the machine's, or
  // says that time has run out.
  absl::StatusOr<Trial> Once(const RunConfig& config);
  // The same for a run without which the search has no result. It ignores the deadline.
  absl::StatusOr<Trial> Required(const RunConfig& config);
  // The same, and the trial has the run's script.
  absl::StatusOr<Trial> RequiredWithScript(const RunConfig& config);
  // One run in this process, so that `surroundings` can observe it. Returns nullptr if the run has no result.
  const Trial* RunHere(const RunConfig& config, const RunSurroundings& surroundings);
  // The first of `count` candidates that `wanted` accepts.
  std::optional<size_t> First(size_t count, Make make, absl::FunctionRef<bool(const Trial& trial)> wanted);
  // The results of all candidates, or fewer if time runs out.
  std::vector<Numbered> All(size_t count, Make make);
  // The base of all the above. Results come in any order. `receive` returns whether later candidates are not needed.
  using Receiver = absl::FunctionRef<bool(size_t number, const Trial& trial)>;
  void RunEach(size_t count, Make make, const TrialRequest& request, Receiver receive, bool is_required = false);

  // Until the next phase, no run starts after `share` of the time that is left now.
  void BeginPhase(double share);
  // Ends the search early enough for closing runs like this one, but by at most a quarter of the budget.
  void ReserveTimeFor(const RunSummary& run);

  // How many more runs there is time for, at the pace so far.
  uint64_t runs_left() const;
  // The whole time budget, to the nearest minute.
  int64_t minutes() const { return std::chrono::round<std::chrono::minutes>(deadline_ - begun_).count(); }
  uint64_t runs() const { return runs_; }
  bool stopped() const;
  // Whether the whole budget is spent, including the reserve.
  bool is_overdue() const { return Clock::now() >= deadline_; }
  // Why a run had no result: its program could not start, or gyre crashed. Such a run neither fails nor passes.
  const absl::Status& failure() const { return failure_; }

  std::function<void()> progress;  // called after each run, and once a second during a run
  Describer describe = nullptr;    // for Once and First
  LineReport* lines = nullptr;     // borrowed; First adds the report of each run
  std::string wanted_text;         // for all runs, as in TrialRequest

 private:
  struct Job;
  TrialRequest SeedTrial() const { return {.describe = describe, .lines = lines, .wanted_text = wanted_text}; }
  absl::StatusOr<Trial> RunOne(const RunConfig& config, TrialRequest request, bool is_required);
  const Trial* Cached(const std::string& key, const TrialRequest& request) const;
  const Trial* Finish(Job job, const WorkerPool::Ended& ended);
  std::unique_ptr<WorkloadProgram> TakeProgram(const RunConfig& config, const TrialRequest& request);
  bool FitsStart(const RunConfig& config);
  void SaveStartOfGroup(const RunConfig& config);
  bool SaveStart(const RunConfig& config, const TrialRequest* request);
  void CheckStart(const RunConfig& config, const TrialRequest& request);

  const size_t jobs_;
  const Clock::time_point begun_ = Clock::now();
  const Clock::time_point deadline_;
  Clock::time_point phase_deadline_;
  Clock::duration reserve_ = {};
  Clock::duration start_time_ = {};  // that the saved start took
  uint64_t runs_ = 0;
  absl::Status failure_;
  absl::Status last_error_;
  std::map<std::string, Trial> cache_;
  std::set<std::string> digests_;  // of the recorded run and of all trials
  bool saves_starts_ = false;  // for single runs, with a check
  bool has_restored_ = false;
  std::shared_ptr<StartCache> starts_;
};

}  // namespace gyre
