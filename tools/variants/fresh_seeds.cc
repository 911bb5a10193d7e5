#include "tools/variants/fresh_seeds.h"

#include <algorithm>
#include <utility>

#include "tools/variants/witness.h"

namespace gyre {
namespace {

constexpr uint64_t kMinFreshSeeds = 8;
constexpr uint64_t kMaxFreshSeeds = 300;

}  // namespace

uint64_t FreshSeedsNeeded(const FoundBy& found_by, uint64_t factor) {
  const bool is_known = found_by.seed && found_by.first_seed && *found_by.seed >= *found_by.first_seed;
  const uint64_t searched = is_known ? std::min(*found_by.seed - *found_by.first_seed, kMaxFreshSeeds) + 1 : 1;
  return std::clamp(factor * searched, kMinFreshSeeds, kMaxFreshSeeds);
}

std::vector<VariantRun> FreshSeeds::Run(const std::vector<RunConfig>& configs, const Failure& saved, Budget budget,
                                        Trials* trials) {
  std::vector<std::string> keys;
  std::vector<size_t> open;
  for (const RunConfig& config : configs) {
    RunConfig plain = config;
    plain.found_by = {};
    keys.push_back(DigestOf(ConfigToJson(plain).Dump()).Hex());
    if (!known_.contains(keys.back())) open.push_back(keys.size() - 1);
  }
  std::vector<VariantRun> runs;
  double seconds = 0;
  bool is_done = false;
  const auto extend = [&] {
    while (!is_done && runs.size() < keys.size() && known_.contains(keys[runs.size()])) {
      const RunSummary& run = runs.emplace_back(known_.at(keys[runs.size()])).summary;
      seconds += run.wall_seconds;
      const double limit = runs.size() > kMinFreshSeeds ? budget.seconds : budget.first_seconds;
      is_done =
          MatchOf(saved, run, true) != FailureMatch::kOther || (runs.size() >= budget.min_runs && seconds > limit);
    }
    return is_done ||
           (runs.size() >= budget.min_runs && runs.size() < keys.size() && too_slow_.contains(keys[runs.size()]));
  };
  TrialRequest request = {.describe = trials->describe};
  request.run = [](size_t, const RunConfig& config, const RunSurroundings& surroundings, Json* report) {
    absl::StatusOr<RunResult> result = gyre::Run(config, surroundings);
    if (result.ok()) *report = SuccessesOf(*result);
    return result;
  };
  const auto make = [&](size_t i) { return configs[open[i]]; };
  trials->RunEach(extend() ? 0 : open.size(), make, request, [&](size_t i, const Trial& trial) {
    known_[keys[open[i]]] = {.summary = trial.summary,
                             .config = make(i),
                             .passes = trial.summary.valid == Validity::kValid,
                             .needs_rerun = trial.is_restored || trials->has_shared(),
                             .successes = trial.report};
    return extend();
  });
  if (!is_done && runs.size() < keys.size()) too_slow_.insert(keys[runs.size()]);
  return runs;
}

}  // namespace gyre
