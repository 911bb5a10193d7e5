// SweepCoverage: what the runs of a sweep have put their nodes through, all together (sim/loop/coverage.h has the
// terms). The result does not depend on the order in which seeds end. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/loop/coverage.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/explain/sweep_figures.h"
#include "tools/explain/sweep_labels.h"
#include "tools/run/config.h"
#include "tools/run/obligation.h"

namespace gyre {

// The faults that runs of `config` may have, as Coverage names them, sorted.
std::vector<std::string> PossibleFaults(const RunConfig& config);

class SweepCoverage {
 public:
  // A pair is new if none but the last so many seeds, by number, had it.
  static constexpr size_t kLastSeeds = 100;

  // What may be seen: known of a sweep's options, not of its results alone.
  void Expect(std::vector<std::string> faults) { possible_ = std::move(faults); }
  void Expect(const RunConfig& config);
  const SweepExercise& exercise() const { return exercise_; }
  const SweepLabels& labels() const { return labels_; }
  SweepFigures& figures() { return figures_; }
  const SweepFigures& figures() const { return figures_; }
  // The content of --exercised.
  Json ToJson() const;
  // Each seed once.
  void Add(uint64_t seed, const Coverage& coverage, const Settings& drawn = {});

  // "41 orders of messages (2 new in the last 100 seeds), faults: kill, loss"; the orders are the pairs,
  // and say nothing as long as all seeds are among the last. Empty: there is nothing to say.
  std::string Text() const;
  // The possible faults that no run had: "kill all, loss".
  std::string Unseen() const;
  // The obligations that any one seed can meet: required labels, assertions, and a success of each operation and of
  // each test command.
  Obligations ObligationsOfSweep() const;
  // A line for each pair, fault, assertion and command, those that the fewest seeds had first.
  std::string Table() const;

 private:
  struct Seen {
    uint64_t seeds = 0;
    uint64_t least_seed = 0;
  };
  static void Count(uint64_t seed, Seen* seen);
  size_t NewPairs() const;
  std::string FaultText() const;

  std::map<std::pair<std::string, std::string>, Seen> pairs_;
  std::map<std::string, Seen> faults_;
  struct SeenAssertion {
    AssertionSeen assertion;
    Seen met;
  };
  std::map<std::pair<std::string, std::string>, SeenAssertion> assertions_;  // by kind and message
  std::map<std::string, Seen> commands_;    // the seeds in which each succeeded
  std::map<std::string, Seen> operations_;  // likewise
  std::optional<std::vector<std::string>> possible_;
  bool has_trials_ = false;
  SweepExercise exercise_;
  SweepFigures figures_;
  SweepLabels labels_;
  uint64_t seeds_ = 0;
  std::set<uint64_t> last_;  // the kLastSeeds greatest
};

}  // namespace gyre
