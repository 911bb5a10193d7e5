// Inquiry: the runs that find the cause of a failure. Runs for comparison rank the facts of the failing run
// (tools/search/cause); experiments then undo one fact at a time, until the run passes and a control does not. One
// thread.
#pragma once

#include <optional>
#include <vector>

#include "absl/types/span.h"
#include "tools/search/cause/cause.h"
#include "tools/search/cause/contrast.h"
#include "tools/search/trials.h"

namespace gyre {

class Inquiry {
 public:
  // All arguments are borrowed. `trial` is the config's failing run, and `whole` is its time limit before it was
  // shortened.
  Inquiry(const RunConfig& config, const Trial& trial, Duration whole, Trials* trials)
      : config_(config), trial_(trial), whole_(whole), trials_(trials) {}

  // Returns what is known when the search ends or runs out of time.
  Cause Find();
  // The run with the remedy. REQUIRES: the cause has a blame.
  const RunConfig& passing() const { return *passing_; }

 private:
  std::optional<Trace> TraceOf(const RunConfig& config, RunSummary* summary = nullptr) const;
  Symptom SymptomIn(const Trace& trace) const;
  RunConfig ConfigOf(const Peer& peer, uint64_t number) const;
  void Compare(const RunFacts& facts, std::vector<Peer> wanted);
  std::optional<Blame> Experiment(const RunFacts& facts, const Share& calm);
  bool StandsCrossCheck(const RunFacts& facts, const Suspect& suspect);
  std::optional<size_t> FirstToMend(absl::Span<const Remedy> remedies);
  std::optional<Blame> Confirm(const RunFacts& facts, const Suspect& suspect, const Remedy& remedy);
  Share RunCalmly() const;
  bool IsMended(const Trial& run) const;

  const RunConfig& config_;
  const Trial& trial_;
  const FailureGate failure_ = FailureGate::Of(trial_.summary).AtAnyTime();
  const Duration whole_;
  Trials* const trials_;
  int64_t runs_left_ = 0;  // counted as if run one at a time, so that --jobs does not affect the result
  uint64_t compared_ = 0;  // runs, including those that fail differently
  std::vector<Peer> peers_;
  std::optional<RunConfig> passing_;
};

}  // namespace gyre
