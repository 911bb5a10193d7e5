// A race can hide when its program is edited or built differently, because its pauses no longer hit the same places.
// This search finds the saved places again, and tries their neighbors. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "tools/run/run.h"
#include "tools/search/trials.h"
#include "tools/store/run_record.h"

namespace gyre {

// Records the pauses at the user's lines during one run.
class PauseRecorder {
 public:
  // Both are borrowed. The recorder must outlive the run.
  PauseRecorder(const RunConfig* config, RunSurroundings* surroundings);
  std::vector<SavedPause> Finish();

 private:
  const RunConfig& config_;
  std::vector<SavedPause> pauses_;
};

struct MissedPauses {
  std::vector<SavedPause> at_lines;
  uint64_t others = 0;
};
// The saved pauses that a replay did not make. `unmatched` are its overrides that matched nothing.
MissedPauses PausesMissedBy(const RunRecord& recorded, const RunRecord& replayed,
                            const std::vector<Decision>& unmatched);

struct PauseSearch {
  uint64_t runs = 0;
  std::optional<RunConfig> failing;
  std::optional<RunConfig> other;        // has a new failure; only without `failing`
  RunSummary summary;                    // of `failing` or `other`
  std::string place = "a nearby place";  // of the pause of `failing`
  Duration delay;                        // the sum of the pauses of `failing`, if they were shortened
  std::vector<std::string> tolerated;    // as in TestList, of all runs
};
using FailureFilter = absl::FunctionRef<bool(const RunSummary& run)>;
// Makes no run unless pauses decide the failure of `recorded`. `config` is its replay.
PauseSearch SearchMovedPauses(const RunRecord& recorded, const RunConfig& config, const FailureGate& failure,
                              FailureFilter is_new, size_t max_runs, Trials* trials);

}  // namespace gyre
