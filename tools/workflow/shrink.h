// Shrinks a recorded failure of a cluster, and stores the smallest run with the extra runs for its report. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/search/shrinker.h"
#include "tools/store/recorded.h"

namespace gyre {

struct ShrunkRun {
  RunSize before;
  RunSize after;
  bool is_finished = false;
  bool has_optional_fault = false;  // afterward
  bool has_minimal_faults = false;  // as in Shrinker
  absl::Status search_error;        // ended the search early
  uint64_t runs = 0;
  double seconds = 0;  // of real time
  std::vector<PassTally> passes;
  std::vector<Threshold> thresholds;
  std::string directory = {};  // empty until the run is stored
};

struct ShrinkRequest {
  SearchOptions search;
  std::string store;
  bool uses_snapshots = true;
  bool keeps_subject = false;  // as in Shrinker
  // Progress, in this order. The first two repeat if a snapshot misled the search.
  std::function<void()> on_started = [] {};
  std::function<void(const ShrunkRun&)> on_shrunk = [](const ShrunkRun&) {};
  std::function<void(const ShrunkRun&)> on_stored = [](const ShrunkRun&) {};  // before the runs for the report
};

// `config` is the run of `recorded`, with its secrets. `place` is the source of `recorded`. The error is "aborted" if
// the failure does not repeat.
absl::StatusOr<ShrunkRun> ShrinkStored(const std::string& place, const Recorded& recorded, const RunConfig& config,
                                       const ShrinkRequest& request, const Console& console);

}  // namespace gyre
