// Chooses where the pauses of a user's command begin, and where its long pauses go, based on a calibration run. One
// thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

// The kinds of decisions that make up a pause, starting with its length. They share one key.
using Pause = std::vector<Decision>;

// Runs the config in this process, and returns `count` long pauses that might each trigger a failure, the most likely
// first. REQUIRES: a node takes aimed pauses.
std::vector<Pause> LikelyPauses(const RunConfig& config, size_t count);

class PauseTargets;
class Trials;

inline constexpr uint64_t kCalibrationSeed = 1;

// Gives each seed of `gyre run` its overrides. Seed 1 has no pauses and the plain machine. It is also the calibration
// run, at whose points the other seeds aim.
class PauseAimer {
 public:
  explicit PauseAimer(RunConfig config) : config_(std::move(config)) { config_.runner_start = {}; }

  // The seeds from `seed` on are those of `command`, which differs in --late, and needs its own calibration.
  void ChangeCommand(uint64_t seed, RunConfig command);
  // The command of that seed, without the seed's overrides.
  RunConfig CommandOf(uint64_t seed) const;

  bool NeedsCalibration(uint64_t seed) const;
  // Makes the calibration run in this process, once. `trials` is optional, and then has that run in its cache.
  // REQUIRES: a node takes aimed pauses, and this process has no other children.
  void Calibrate(Trials* trials = nullptr);
  // The run for that seed. An even seed picks only short pauses at random, and gets a few targeted long pauses as
  // overrides. Calibrates if necessary.
  RunConfig ConfigOf(uint64_t seed);
  // The size of the blocks of seeds that share the runner's start. It is 1 before the calibration.
  uint64_t seeds_per_start() const;

 private:
  RunConfig config_;
  uint64_t first_seed_ = 0;
  std::shared_ptr<PauseAimer> earlier_;  // for the seeds before `first_seed_`
  std::shared_ptr<const PauseTargets> targets_;
};

}  // namespace gyre
