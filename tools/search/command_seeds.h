// Runs the seeds of `gyre run` in order. Seeds that share the runner's start continue from one snapshot. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "tools/search/aim.h"
#include "tools/search/trials.h"

namespace gyre {

struct SeedRequest {
  uint64_t first = 1;
  uint64_t count = 1;
  bool counts_starts = false;  // `count` is a number of starts, each of which may serve several seeds
  bool uses_snapshots = true;
  uint64_t jobs = 1;
  std::function<bool(const RunSummary& run)> is_last;  // called for each seed, in order
};

struct TriedSeeds {
  std::map<uint64_t, RunSummary> runs;  // up to the first for which is_last was true
  uint64_t planned = 0;
};

// `aimer` and `trials` are borrowed. A run from a snapshot is not compared with a run from the beginning.
TriedSeeds TrySeeds(const SeedRequest& request, PauseAimer* aimer, Trials* trials);

}  // namespace gyre
