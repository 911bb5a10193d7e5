#include "tools/search/command_seeds.h"

#include <algorithm>
#include <optional>

namespace gyre {

TriedSeeds TrySeeds(const SeedRequest& request, PauseAimer* aimer, Trials* trials) {
  TriedSeeds tried = {{}, request.count};
  const auto is_last = [&](const Trial& trial) {
    return request.is_last(tried.runs[trial.summary.seed] = trial.summary);
  };
  const auto try_range = [&](uint64_t first, uint64_t size) {
    const auto make = [&](size_t i) { return aimer->ConfigOf(first + i); };
    const std::optional<size_t> last = trials->First(size, make, is_last);
    if (last.has_value()) tried.runs.erase(tried.runs.upper_bound(first + *last), tried.runs.end());
    return !last.has_value() && !trials->stopped();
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
