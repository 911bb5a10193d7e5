// A race can hide when its program is edited or built differently, because its pauses no longer hit the same places.
// This search moves the saved pauses, and then tries other seeds. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "tools/run/run.h"
#include "tools/run/store/run_record.h"
#include "tools/search/trials.h"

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

struct NearbySearch {
  std::vector<SavedPause> missed;  // the saved pauses that the replay did not make
  uint64_t other_missed = 0;       // forced pauses that are not at lines
  uint64_t places = 0;             // the runs with moved pauses
  uint64_t seeds = 0;
  bool is_cut_short = false;
  std::optional<RunConfig> failing;      // fails as the recorded run did
  std::string place = "a nearby place";  // of the pause of `failing`
};

// Whether the order of threads may decide that the run fails.
bool MayBeRace(const RunRecord& recorded);

// `replayed` is the run of `config`, which has passed. `unmatched` are its overrides that matched nothing.
NearbySearch SearchNearby(const RunRecord& recorded, const RunRecord& replayed, const RunConfig& config,
                          const std::vector<Decision>& unmatched, uint64_t seeds, Trials* trials);

}  // namespace gyre
