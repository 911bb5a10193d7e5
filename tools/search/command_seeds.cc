#include "tools/search/command_seeds.h"

#include <algorithm>
#include <optional>

namespace gyre {

TriedSeeds TrySeeds(const SeedRequest& request, PauseAimer* aimer, Trials* trials) {
  TriedSeeds tried = {{}, request.count};
  std::map<uint64_t, RunSummary> early;  // they ended before a smaller seed
  const auto is_last = [&](const Trial& trial) {
    early[trial.summary.seed] = trial.summary;
    while (auto next = early.extract(request.first + tried.runs.size())) {
      if (request.is_last(tried.runs.insert(std::move(next)).position->second)) return true;
    }
    return false;
  };
  const auto try_range = [&](uint64_t first, uint64_t size) {
    const auto make = [&](size_t i) { return aimer->ConfigOf(first + i); };
    return !trials->First(size, make, is_last).has_value() && !trials->stopped();
  };
  if (request.first == kCalibrationSeed) aimer->Calibrate(trials);
  // The first seed may end the search before the calibration or a shared start is paid for.
  uint64_t done = aimer->NeedsCalibration(request.first) ? 0 : 1;
  if (!try_range(request.first, done) || done == request.count) return tried;
  aimer->Calibrate();
  const uint64_t block = aimer->seeds_per_start();
  if (request.counts_starts) tried.planned *= block;
  // Only one start runs at a time. With a job for each seed of a block, separate starts end sooner.
  const bool shares = request.uses_snapshots && block > request.jobs;
  for (uint64_t size = 0; done < tried.planned; done += size) {
    const uint64_t seed = request.first + done;
    size = std::min(tried.planned - done, shares ? FirstOfBlock(seed, block) + block - seed : tried.planned);
    // The first seed of a block may have its own start.
    if (shares && size > 1) trials->ShareUncheckedStart(aimer->ConfigOf(seed + 1));
    if (!try_range(seed, size)) break;
  }
  return tried;
}

}  // namespace gyre
