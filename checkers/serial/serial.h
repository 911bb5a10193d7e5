// The serial checker: the application is its own model. Two concurrent operations must give the outcome of a serial
// order, and an interrupted operation must be whole or absent (docs/reference/serial.md). Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/serial/trial_check.h"

namespace gyre {

// Collects the results of the trials of a run. The generator has its own, so both know the same during a trial.
class SerialJudge {
 public:
  // `options` is borrowed.
  explicit SerialJudge(const SerialOptions* options) : options_(*options) {}

  // For a trial that has not been added. `trial` is borrowed.
  TrialCheck Check(const SerialTrial* trial) const { return {trial, &options_, &known_}; }
  void Add(const SerialTrial& trial);
  // Whether the trial has a certain mismatch, but only in values that a restart might change by design.
  bool MayBeOfRestart(const SerialTrial& trial) const;

  // The fields in which serial runs of the added trials differ.
  const std::set<std::string>& unstable() const { return unstable_; }
  bool HasOverlapped(const std::string& f) const { return overlaps_.contains(f) && overlaps_.at(f) > 0; }
  // Whether some run has ended in its prefix, because that operation did not succeed.
  bool HasLostPrefixAt(const std::string& f) const { return spoiled_.contains(f); }
  // At most one for each trial. A later trial can turn an anomaly into a doubt.
  std::vector<Anomaly> Anomalies() const;
  Verdict Result() const;

 private:
  struct Findings {
    std::vector<Mismatch> mismatches;
    std::set<std::string> unstable;  // with the fields that differ only by an error
  };

  bool IsAnomaly(const Mismatch& mismatch, const Findings& findings) const;
  bool IsObservation(const TrialCall& call) const;
  bool HasComparedEffect() const;
  std::optional<std::string> WhyNothingWasCompared() const;

  const SerialOptions& options_;
  KnownValues known_;
  std::set<std::string> unstable_;
  std::vector<Findings> findings_;
  std::optional<Anomaly> interference_;
  std::vector<SerialTrial> walks_;           // a saved failure has none
  std::map<std::string, int64_t> overlaps_;  // by operation
  int64_t overlap_count_ = 0;
  int64_t interruption_count_ = 0;
  std::set<std::string> spoiled_;
  std::set<std::string> masked_;
  std::set<std::string> compared_;
  std::set<std::string> ignored_;
  std::map<std::string, std::string> cured_;  // a refusal that ended after a wait, by operation
};

Verdict CheckSerial(const History& history, const SerialOptions& options);

}  // namespace gyre
