// TrialCheck: compares the runs of one trial with its serial runs. Pure.
//
// The generator also asks during a trial, to decide which experiments it needs. Only the last observation of each key
// counts.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/serial/masks.h"
#include "checkers/verdict.h"

namespace gyre {

// An outcome is not a coincidence if so many runs have it, and no serial run does.
inline constexpr size_t kConfirmingRuns = 6;
// For each side. Coincidence splits the outcomes of so many runs in a random order less than once in 1,000 times.
inline constexpr size_t kRunsOfBackgroundRace = 8;

// A run whose outcome no serial run has.
struct Mismatch {
  Anomaly anomaly;
  std::vector<std::set<std::string>> fields = {};  // that differ, for each serial run
  bool is_confirmed = false;

  // Whether some serial run differs only in fields in which serial runs also differ from each other.
  bool IsDoubtful(const std::set<std::string>& unstable) const;
};

class TrialCheck {
 public:
  // All arguments are borrowed, and must not change.
  TrialCheck(const SerialTrial* trial, const SerialOptions* options, const KnownValues* known);

  bool HasModel(std::string_view order) const;
  // Whether the first `count` operations of `run` got the results of some serial run.
  bool BeginsAsUsual(const KeyRun& run, size_t count = SIZE_MAX);
  // Whether `run` matches no serial run, or only in a way that needs confirmation.
  bool IsSuspect(const KeyRun& run);
  // nullptr for none.
  const KeyRun* FirstSuspect();
  // The runs of its mode with the outcome of `run`, including that run.
  size_t CountEqualRuns(const KeyRun& run);
  std::vector<Mismatch> Mismatches();
  // The fields in which equal serial operations differ. With `counts_errors`, an error is a difference too.
  std::set<std::string> UnstableFields(bool counts_errors);
  // The runs with a slow operation agree, and so do those with a slow worker, but their observations differ. Each side
  // must have at least `runs` runs.
  std::optional<Anomaly> BackgroundRace(size_t runs);
  // A change of the first key's observations while only other keys were used.
  std::optional<Anomaly> Interference();
  // Whether a step of `run` got a kind of refusal that has ended after a wait elsewhere, as with a rate limit.
  bool IsLimited(const KeyRun& run) const;
  // Whether the trial has compared `run` with the serial runs.
  bool HasChecked(const KeyRun& run);
  TrialMasks& masks() { return masks_; }
  const std::set<std::string>& cured() const { return cured_; }

 private:
  Json::Array Compare(const KeyRun& run, const TrialCalls& calls, const KeyRun& serial, const TrialCalls& expected,
                      IdKind ids = IdKind::kCounter);
  Json::Array CompareSteps(const KeyRun& run, const KeyRun& serial, size_t count);
  // nullopt: `order` lacks an operation that has succeeded.
  std::optional<Json::Array> CompareAs(const KeyRun& run, std::string_view order, const KeyRun& serial, IdKind ids);
  std::set<std::string> OrdersOf(const KeyRun& run) const;
  // With `is_strict`, a serial run with a long wait between its two operations is not a model.
  std::optional<Mismatch> MismatchOf(const KeyRun& run, IdKind ids, bool is_strict);
  bool HasAllModels(const KeyRun& run) const;
  Json OrderOf(const KeyRun& serial, Json::Array differences) const;
  Anomaly Report(std::string kind, const KeyRun& run, Json::Array orders) const;
  bool IsCheckable() const;

  const SerialTrial& trial_;
  const SerialOptions& options_;
  TrialMasks masks_;
  std::vector<const KeyRun*> serial_;  // the observed serial runs
  std::set<std::string> cured_;        // as in KnownValues, with those of this trial
};

// The fields of the nearest serial order in a witness.
std::set<std::string> DifferentFieldsOf(const Anomaly& anomaly);

}  // namespace gyre
