// FailureSorter: sorts the failures of `gyre run` with a few runs each, before any of them is explained. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tools/search/aim.h"
#include "tools/search/failure_gate.h"
#include "tools/search/pauses.h"
#include "tools/search/trials.h"

namespace gyre {

// In the order of reports.
enum class FailureClass : uint8_t {
  kBug,         // it needs at most kMaxDelayOfBug, or another machine
  kUnsorted,    // time ran out, or the run has no verdict
  kStall,       // it needs a longer delay
  kSimulation,  // it passes when computations take their real time
  kAlways,      // it fails in every seed, and with real time
};

// A busy machine often causes such a delay. A switch of Python's GIL needs 5 ms.
inline constexpr Duration kMaxDelayOfBug = Milliseconds(10);

struct SortedFailure {
  FailureClass kind = FailureClass::kUnsorted;
  RunConfig command = {};  // as from PauseAimer::CommandOf
  RunConfig config = {};   // the failing run with the shortest pauses so far
  RunSummary run = {};     // its result
  OtherSeeds others = {};
  bool needs_only_order = false;  // it fails with pauses that only reorder threads
};

// The class after a search for the cause. `delay` is the sum of the remaining pauses, if they are known.
FailureClass ClassOf(const SortedFailure& sorted, const PauseCause& cause, std::optional<Duration> delay);

class FailureSorter {
 public:
  // `runs` are the results of a search, by seed. All pointers are borrowed.
  FailureSorter(const std::map<uint64_t, RunSummary>* runs, PauseAimer* aimer, Trials* trials)
      : runs_(*runs), aimer_(*aimer), trials_(*trials), real_time_(aimer->ConfigOf(kCalibrationSeed)) {}

  // The failure as the search found it in `first`. Makes no run.
  SortedFailure Unsorted(const FailureGate& failure, const RunSummary& first) const;
  // Whether the run loses the failure when its pauses are cut short. False if that is not known.
  bool NeedsLongPauses(const FailureGate& failure, const RunSummary& run);
  // Failures of the same seed share their runs.
  SortedFailure Sort(const FailureGate& failure, const RunSummary& first);

 private:
  void TryMoreSeeds(const FailureGate& failure, OtherSeeds* others);
  // Returns nullopt if that is not known.
  std::optional<bool> FailsWithShortPauses(const FailureGate& failure, const RunSummary& run, SortedFailure* sorted);
  void TestStall(const FailureGate& failure, SortedFailure* sorted);

  const std::map<uint64_t, RunSummary>& runs_;
  PauseAimer& aimer_;
  Trials& trials_;
  RealTimeRuns real_time_;
};

}  // namespace gyre
