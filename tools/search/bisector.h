// Bisector: what made a run fail. Its cause, where one can be named, and the one decision that turns the run into one
// that passes. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/search/cause/cause.h"
#include "tools/search/cause/census.h"
#include "tools/search/changes.h"
#include "tools/search/trials.h"

namespace gyre {

// The rest of the run from an instant on, with fresh randomness: how often it failed all the same. None were tried
// where nothing is left to chance from there on.
struct Reruns {
  Instant from;  // true virtual time
  size_t failed = 0;
  size_t tried = 0;
};

// One decision, and two runs that differ in it alone: one fails as the run does that was given, one passes.
struct Flip {
  Change decision;
  // In how many decisions the run that fails differs from the one that was given. 0: it is that one.
  size_t away = 0;
  RunConfig failing;
  RunConfig passing;
  bool nothing_seen = false;  // what passes does so because it has no operation any more that shows anything
  // Reruns with new random numbers after the decision, for each of its outcomes: they show how sure the result is.
  Reruns after_failing;
  Reruns after_passing;
  bool cut_short = false;  // both end soon after the failure was seen, and not when the given run does
};

class Bisector {
 public:
  // `trials` is borrowed.
  Bisector(RunConfig config, Trials* trials);

  // An error when the run cannot be done, or does not fail. What is not known when time is over is left empty.
  // If it was `recorded` as a failure, it must fail as it did then: else the error is aborted.
  // `swept`: other runs of the same program, which a sweep has counted.
  absl::Status FindCause(const RunSummary* recorded = nullptr, const std::vector<Census>& swept = {});
  // Searches for a flip, unless the cause has brought one. REQUIRES: FindCause has succeeded.
  void FindDecision();

  const Cause& cause() const { return cause_; }
  const std::optional<Flip>& flip() const { return flip_; }
  const RunSummary& failure() const { return trial_.summary; }
  // The failure that is explained, in a sentence that is safe for a terminal.
  const std::string& headline() const { return headline_; }
  // The digest that the given run has today.
  const std::string& digest() const { return digest_; }
  // Why there is no flip.
  const std::string& why_not() const { return why_not_; }

 private:
  bool Reaches(Bar bar, const RunSummary& run) const { return gyre::Reaches(bar, trial_.summary, run); }
  std::optional<size_t> FirstThatReaches(Bar bar, size_t count, absl::FunctionRef<RunConfig(size_t i)> make) const;
  Reruns Rerun(const RunConfig& base, Instant from, size_t times) const;
  std::optional<uint64_t> PassingSeed(Instant from, size_t times, uint64_t first) const;
  std::optional<RunSummary> Summary(const RunConfig& config) const;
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
  void Keep(Flip flip);
  void AskHowSure();

  RunConfig config_;
  const Duration time_limit_;  // of the run that was given
  Trials* const trials_;
  Trial trial_;  // of config_
  std::vector<NamedDecision> witnesses_;  // the operations that show the failure,
  Instant shown_ = Instant::Max();        // and when the last of them was answered
  std::string digest_;
  std::string headline_;
  Cause cause_;
  std::optional<Flip> flip_;
  std::string why_not_;
};

// The position in a history from which on its first anomaly of that kind can be seen: every beginning of the history
// that includes it has the anomaly. Nothing when the history has none (a node crashed).
std::optional<size_t> FirstVisible(const RunConfig& config, const History& history, const std::string& anomaly);

}  // namespace gyre
