// Shrinker: makes a failing run smaller (docs/internals/search.md). Passes propose candidates, and Try accepts the
// first one that has the same failure and is not larger. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/search/fault_sizes.h"
#include "tools/search/minimize.h"
#include "tools/search/steps.h"
#include "tools/search/trials.h"

namespace gyre {

// The parts of a run that can be removed.
struct RunSize {
  size_t operations = 0;
  size_t faults = 0;      // a fault and its end count as one
  size_t fault_acts = 0;  // beginnings and ends
  size_t nodes = 0;
  size_t clients = 0;
  size_t losses = 0;
  size_t duplicates = 0;
  size_t delays = 0;  // that are not the constant one
  size_t stale_reads = 0;
  size_t switches = 0;
  size_t pauses = 0;
  size_t disk_losses = 0;
  size_t hang_ups = 0;
  Duration time;     // of the main phase
  bool has_own_client = false;  // a program of the user sends requests that are not operations
};

struct PassTally {
  std::string name;
  uint64_t runs = 0;
  uint64_t successes = 0;
};

class Shrinker {
 public:
  // `trials` is borrowed.
  Shrinker(RunConfig config, Trials* trials) : best_(std::move(config)), trials_(trials) {}

  // Repeats the given run. The errors are those of CheckSearchable, and the machine's.
  // `wanted` is the failure to keep. By default, that is the run's first failure.
  absl::Status Begin(const RunSummary* recorded = nullptr, const std::optional<FailureGate>& wanted = std::nullopt);
  // Keeps the best run so far if time runs out. REQUIRES: Begin has succeeded.
  void Shrink();
  // The best run as it can be stored: with overrides instead of a tape, and with the given run's limits and checks.
  RunConfig Result() const;

  const FailureGate& failure() const { return failure_; }
  const RunSize& original_size() const { return original_size_; }
  const RunSize& size() const { return size_; }
  const std::vector<PassTally>& tallies() const { return tallies_; }
  bool is_finished() const { return is_finished_; }
  bool has_changed() const { return accepted_ > 1; }

  bool has_minimal_faults = false;    // each remaining fault was found to be needed
  std::set<std::string> tested_kinds;  // of decisions: the removal of each remaining one was tried
  bool keeps_subject = false;  // another operation of the witness must not show the failure instead
  std::vector<Threshold> thresholds;  // of long outages and clock jumps

  // The rest is for passes.
  const RunConfig& best() const { return best_; }  // with its own script and tape
  const Trial& trial() const { return trial_; }
  const Steps& steps() const { return steps_; }
  // When the failure shows, and when the given run began its first successful operation. In the main phase's time.
  Duration shown() const { return NextMillisecond(trial_.witness.shown - trial_.main_start); }
  Duration ready() const { return ready_; }
  bool stopped() const { return trials_->stopped(); }
  // Makes a run only to learn from it. The trial is empty if there is no result.
  Trial Observe(const RunConfig& config) { return trials_->Once(config).value_or(Trial()); }
  // Whether the failure shows during the main phase, and so needs nothing after that phase.
  bool shows_in_main_phase() const;

  // The cost of all rejected candidates, in events. It does not depend on the machine or on the number of jobs.
  uint64_t wasted() const { return wasted_; }
  uint64_t window_budget = 0;  // MoveWindows may waste this much
  uint64_t windows = 0;        // that have been drawn

  // Accepts the first of `count` candidates that has the failure and is not larger, and returns its number.
  // `on_miss` gets each earlier candidate, in order.
  using MissListener = std::function<void(size_t number, const Trial& trial)>;
  std::optional<size_t> Try(size_t count, Trials::Make make, const MissListener& on_miss = nullptr);
  std::optional<size_t> TryAll(const std::vector<RunConfig>& candidates);
  bool Try(const RunConfig& config) { return TryAll({config}).has_value(); }
  // Accepts a run that is known to have the failure, also if time has run out.
  void Adopt(const RunConfig& config);
  // Minimizes `items`, as in Minimize, with at most `limit` candidates. `keep` makes the candidate with some of them.
  // Returns whether it has tried the removal of each remaining item.
  template <typename Item, typename Keep>
  bool Remove(const std::vector<Item>& items, std::vector<double> need, Keep keep, size_t limit = SIZE_MAX) {
    return RemoveIndexes(std::move(need), limit, [&](const Remaining& remaining) {
      std::vector<Item> kept;
      for (const size_t i : remaining) kept.push_back(items[i]);
      return keep(std::move(kept));
    });
  }

 private:
  struct Pass;
  bool RunPass(const Pass& pass);
  void Repeat(const std::vector<Pass>& passes);
  bool RemoveIndexes(std::vector<double> need, size_t limit, absl::FunctionRef<RunConfig(const Remaining&)> keep);
  bool IsLarger(const RunConfig& config, const Trial& trial) const;
  RunConfig Bounded(RunConfig candidate) const;
  void Accept(RunConfig config, Trial trial);

  RunConfig best_;
  Trials* const trials_;
  RunConfig given_;
  RunConfig tried_;  // the candidate that gave `trial_`
  FailureGate failure_;
  Trial trial_;
  Steps steps_;
  Duration ready_;
  RunSize original_size_;
  RunSize size_;
  std::vector<PassTally> tallies_;
  uint64_t accepted_ = 0;
  uint64_t wasted_ = 0;
  bool is_repeated_ = false;  // the current pass has run before
  bool is_finished_ = false;
};

}  // namespace gyre
