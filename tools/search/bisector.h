// Bisector: finds the faults that a failure needs, its root cause, and the bounds of its items. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/search/cause/cause.h"
#include "tools/search/item_bounds.h"
#include "tools/search/removals.h"
#include "tools/search/shrinker.h"
#include "tools/search/trials.h"

namespace gyre {

// Two runs that differ by one item, or by the remedy of a blame.
struct RunPair {
  RunConfig failing;
  RunConfig passing;
  std::string item = {};   // empty for a remedy
  bool cut_short = false;  // both runs end soon after the failure, earlier than the given run
};

class Bisector {
 public:
  // `trials` is borrowed.
  Bisector(RunConfig config, Trials* trials, FailureLocator locate);

  // An error when the run cannot be done, or does not fail. What is not known when time is over is left empty.
  // If it was `recorded` as a failure, it must fail as it did then: else the error is aborted.
  absl::Status FindCause(const RunSummary* recorded = nullptr);
  // Finds the bounds of the items. A large run is shrunk first, unless FindCause has explained it.
  // REQUIRES: FindCause has succeeded.
  void FindBounds();

  // Called during FindCause, with the last fault without which the run passes, or with nullptr.
  std::function<void(const Removal* needed)> after_faults = [](const Removal*) {};

  const Cause& cause() const { return cause_; }
  const std::optional<RunPair>& runs() const { return runs_; }
  // If FindBounds has shrunk the run, `runs`, `bounds` and `certain` describe its result.
  const std::optional<Shrinker>& shrinker() const { return shrinker_; }
  const std::vector<ItemBounds>& bounds() const { return bounds_; }
  const std::optional<TurningPoint>& certain() const { return certain_; }
  const RunSummary& failure() const { return trial_.summary; }
  // The failure that is explained, in a sentence that is safe for a terminal.
  const std::string& headline() const { return headline_; }
  // The digest that the given run has today.
  const std::string& digest() const { return digest_; }
  // The history of the given run, or nullptr if it has no operations; and the place of its failure.
  const History* history() const { return history_.get(); }
  const History* real_history() const { return real_history_.get(); }  // as in Trial
  const FirstFailure& location() const { return location_; }

 private:
  FailureGate Sought() const { return FailureGate::Of(trial_.summary); }
  void FindNeededFaults();
  bool ShrinkGiven();
  void FindWitnesses();
  bool EndAt(Duration time_limit);
  void CutShort();
  void CutAfterLastWitness();
  void HalveTime();
  void Lengthen();

  RunConfig config_;
  const Duration time_limit_;  // of the run that was given
  Trials* const trials_;
  const FailureLocator locate_;
  Trial trial_;  // of config_
  std::vector<TakenDecision> witnesses_;  // the operations that show the failure,
  Instant shown_ = Instant::Max();        // and when the last of them was answered
  std::string digest_;
  std::string headline_;
  std::shared_ptr<const History> history_;
  std::shared_ptr<const History> real_history_;
  FirstFailure location_;
  Cause cause_;
  std::optional<RunPair> runs_;
  std::optional<Shrinker> shrinker_;
  std::vector<ItemBounds> bounds_;
  std::optional<TurningPoint> certain_;
};

// The position in a history from which on its first anomaly of that kind can be seen: every beginning of the history
// that includes it has the anomaly. Nothing when the history has none (a node crashed).
std::optional<size_t> FirstVisible(const RunConfig& config, const History& history, const std::string& anomaly);

}  // namespace gyre
