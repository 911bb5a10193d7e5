// Shrinker: of a run that fails, a smaller one that fails the same way: fewer faults, operations and nodes, less time,
// and no delay, loss or thread switch but those that matter. A search over RunConfigs. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "absl/status/status.h"
#include "tools/search/delta_debugging.h"
#include "tools/search/fault_sizes.h"
#include "tools/search/trials.h"

namespace gyre {

// What there is of a run that can be taken away.
struct RunSize {
  size_t operations = 0;
  size_t faults = 0;      // a fault and its end count as one
  size_t fault_acts = 0;  // beginnings and ends
  size_t nodes = 0;
  size_t losses = 0;    // messages lost by chance
  size_t duplicates = 0;  // that arrive twice
  size_t delays = 0;    // messages whose delay is one of their own
  size_t switches = 0;  // thread switches out of turn
  Duration time;        // of the main phase
};

// A stage of the search that changed the size of the run.
struct ShrinkStage {
  enum Kind {
    kTime,
    kFaults,
    kOperations,
    kNodes,
    kLosses,
    kDuplicates,
    kStaleReads,
    kThreadSwitches,
    kThreadPauses,
    kDiskLosses,
    kDelays,
    kClients,
    kDraws
  };
  Kind kind;
  int64_t before;  // a count, or nanoseconds for kTime
  int64_t after;
};

struct ShrinkListener {
  std::function<void(const ShrinkStage&)> shrank = [](const ShrinkStage&) {};
  // A smaller run could not be measured. The search continues.
  std::function<void(const absl::Status&)> failed = [](const absl::Status&) {};
};

class Shrinker {
 public:
  // `trials` is borrowed.
  Shrinker(RunConfig config, Trials* trials, ShrinkListener listener = {});

  // An error when the run cannot be done, or does not fail. That time is over is none: the best so far is kept.
  // If it was `recorded` as a failure, it must fail as it did then: else the error is aborted.
  absl::Status Shrink(const RunSummary* recorded = nullptr);

  const RunConfig& best() const { return best_; }
  const RunSummary& failure() const { return failure_; }
  // The result of the best run so far.
  const RunSummary& last() const { return trial_.summary; }
  const RunSize& original_size() const { return original_; }
  const RunSize& size() const { return size_; }
  // Whether the search tried to remove each remaining fault before its time ran out.
  bool has_minimal_faults() const { return has_minimal_faults_; }
  // One threshold for each long outage or clock jump that the failure needs.
  const std::vector<Threshold>& thresholds() const { return thresholds_; }

 private:
  // What can be taken from a run one by one: decisions of a kind, which else are `otherwise`.
  struct Kind {
    const char* kind;
    ShrinkStage::Kind stage;
    int64_t otherwise;
  };

  absl::Status Measure();
  bool Take(size_t count, const std::function<RunConfig(size_t)>& make);
  void ShortenTime();
  bool MinimizeThings(size_t count, size_t variations,
                      const std::function<RunConfig(const RunConfig& base, const Remaining&)>& make);
  void ShrinkFaults(size_t variations);
  void ShrinkFaultSizes();
  void ShrinkFaultSize(FaultSize fault);
  // `thoroughly`: until one fails, as often as that may take, and not only as there seems to be time for.
  void GuessOperations(bool thoroughly);
  void ShrinkOperations(size_t variations);
  void ShrinkNodes();
  // These two apply only to a workload program.
  void ShrinkClients();
  void ShrinkArguments();
  void ShrinkDelays();
  void ShrinkKind(const Kind& kind);
  // All decisions of the kind `otherwise`, but as few of `items` as it takes.
  void MinimizeItems(const Kind& kind, const std::vector<Decision>& items, size_t variations);
  void Report(ShrinkStage::Kind kind, size_t before, size_t after) const;
  // Reports the faults and operations that have gone since the last report. Any stage may remove some.
  void ReportCounts();

  RunConfig best_;
  Trials* const trials_;
  const ShrinkListener listener_;
  RunSummary failure_;
  Trial trial_;  // of best_
  RunSize original_;
  RunSize size_;
  RunSize reported_;
  bool has_minimal_faults_ = false;
  std::vector<Threshold> thresholds_;
  uint64_t drawn_anew_ = 0;  // numbers of reseeds that were tried
};

}  // namespace gyre
