// Bisector: what made a run fail. Its cause, where one can be named, and the one decision that turns the run into one
// that passes. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/search/cause/cause.h"
#include "tools/search/changes.h"
#include "tools/search/trials.h"

namespace gyre {

// The two runs of a flip, or of a blame and its remedy.
struct RunPair {
  RunConfig failing;
  RunConfig passing;
};

class Bisector {
 public:
  // `trials` is borrowed.
  Bisector(RunConfig config, Trials* trials, FailureLocator locate);

  // An error when the run cannot be done, or does not fail. What is not known when time is over is left empty.
  // If it was `recorded` as a failure, it must fail as it did then: else the error is aborted.
  absl::Status FindCause(const RunSummary* recorded = nullptr);
  // Searches for a flip, unless the cause has brought one. REQUIRES: FindCause has succeeded.
  void FindDecision();

  // Called during FindCause, with the last fault without which the run passes, or with nullptr.
  std::function<void(const Change* needed)> after_faults = [](const Change*) {};

  const Cause& cause() const { return cause_; }
  // REQUIRES: the cause has a flip.
  const RunPair& runs() const { return runs_; }
  const RunSummary& failure() const { return trial_.summary; }
  // The failure that is explained, in a sentence that is safe for a terminal.
  const std::string& headline() const { return headline_; }
  // The digest that the given run has today.
  const std::string& digest() const { return digest_; }
  // The history of the given run, or nullptr if it has no operations; and the place of its failure.
  const History* history() const { return history_.get(); }
  const FirstFailure& location() const { return location_; }

 private:
  FailureGate Sought() const { return FailureGate::Of(trial_.summary); }
  bool Reaches(Bar bar, const RunSummary& run) const { return Sought().IsAbsentFrom(run, bar); }
  std::optional<size_t> FirstThatReaches(Bar bar, size_t count, absl::FunctionRef<RunConfig(size_t i)> make) const;
  Reruns Rerun(const RunConfig& base, Instant from, size_t times) const;
  std::optional<uint64_t> PassingSeed(Instant from, size_t times, uint64_t first) const;
  std::optional<RunSummary> Summary(const RunConfig& config) const;
  void FindNeededFaults(bool is_enough);
  void FindWitnesses();
  bool EndAt(Duration time_limit);
  void CutShort();
  void CutAfterLastWitness();
  void HalveTime();
  void Lengthen();
  bool IsWitnessUnderWay(Instant at) const;
  bool AnswersWitnesses(const RunConfig& config) const;
  void FindNearest(Instant from);
  bool FindOneOf(const Changes& changes, Bar bar);
  void FindByPassingRuns();
  void FindByOperation();
  void FindOnTheWay(const Changes& changes, Bar bar);
  void FindAmong(const Changes& changes, std::vector<size_t> needed);
  void Keep(Flip flip, RunPair runs);
  void AskHowSure();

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
  FirstFailure location_;
  Cause cause_;
  RunPair runs_;
};

// The position in a history from which on its first anomaly of that kind can be seen: every beginning of the history
// that includes it has the anomaly. Nothing when the history has none (a node crashed).
std::optional<size_t> FirstVisible(const RunConfig& config, const History& history, const std::string& anomaly);

}  // namespace gyre
