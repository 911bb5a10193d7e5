// The serial checker: the application is its own model. Two concurrent operations must give the outcome of a serial
// order, and an interrupted operation must be whole or absent (docs/reference/serial.md). Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/serial/masks.h"
#include "checkers/verdict.h"

namespace gyre {

// The generator also asks during a trial, to decide whether to wait or to add serial runs. Only the last observation
// of each key counts.
class TrialCheck {
 public:
  // Both are borrowed, and must not change.
  TrialCheck(const SerialTrial* trial, const SerialOptions* options);

  // Whether there is a serial run of `order`, and all serial runs with the same order agree.
  bool HasModel(std::string_view order);
  // Whether the operations that `run` has invoked so far got the results of the first serial run.
  bool BeginsAsUsual(const KeyRun& run);
  // For a run that is compared with the serial ones.
  std::optional<Anomaly> AnomalyOf(const KeyRun& run);
  std::optional<Anomaly> FirstAnomaly();
  // A change of the first key's observations while only other keys were used.
  std::optional<Anomaly> Interference();
  // The number of observed runs with that mode. Zero if the trial has no model.
  int64_t CountChecked(RunMode mode);
  const std::set<std::string>& masked() const { return masks_.masked(); }

 private:
  Json::Array Compare(const KeyRun& run, const TrialCalls& calls, const KeyRun& serial, const TrialCalls& expected);
  Json::Array CompareSteps(const KeyRun& run, const KeyRun& serial, size_t count);
  // nullopt: `order` lacks an operation that has succeeded.
  std::optional<Json::Array> CompareAs(const KeyRun& run, std::string_view order, const KeyRun& serial);
  std::optional<Anomaly> Disagreement(size_t count);
  Json OrderOf(const KeyRun& serial, Json::Array differences) const;
  Anomaly Report(std::string kind, const KeyRun& run, Json::Array orders) const;
  bool IsCheckable();

  const SerialTrial& trial_;
  const SerialOptions& options_;
  TrialMasks masks_;
  std::vector<const KeyRun*> serial_;  // the observed serial runs
};

Verdict CheckSerial(const History& history, const SerialOptions& options);

}  // namespace gyre
