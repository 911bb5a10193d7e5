#include "tools/variants/fresh_seeds.h"

#include <algorithm>
#include <utility>

#include "tools/variants/witness.h"

namespace gyre {
namespace {

constexpr uint64_t kMinFreshSeeds = 8;
constexpr uint64_t kMaxFreshSeeds = 300;
constexpr size_t kRunsBeyondBudget = 5;  // the original run and four fresh seeds, however slow they are
constexpr double kSecondsForMinSeeds = 120;
constexpr double kSecondsForMoreSeeds = 20;

}  // namespace

uint64_t FreshSeedsNeeded(const FoundBy& found_by, uint64_t factor) {
  const bool is_known = found_by.seed && found_by.first_seed && *found_by.seed >= *found_by.first_seed;
  const uint64_t searched = is_known ? std::min(*found_by.seed - *found_by.first_seed, kMaxFreshSeeds) + 1 : 1;
  return std::clamp(factor * searched, kMinFreshSeeds, kMaxFreshSeeds);
}

std::vector<VariantRun> FreshSeeds::Run(const std::vector<RunConfig>& configs, const Failure& saved, bool has_budget,
                                        Trials* trials) {
  std::vector<std::string> keys;
  std::vector<size_t> open;
  for (const RunConfig& config : configs) {
    keys.push_back(DigestOf(ConfigToJson(config).Dump()).Hex());
    if (!known_.contains(keys.back())) open.push_back(keys.size() - 1);
  }
  std::vector<VariantRun> runs;
  double seconds = 0;
  bool is_done = false;
  const auto extend = [&] {
    while (!is_done && runs.size() < keys.size() && known_.contains(keys[runs.size()])) {
      const RunSummary& run = runs.emplace_back(known_.at(keys[runs.size()])).summary;
      seconds += run.wall_seconds;
      const double budget = runs.size() > kMinFreshSeeds ? kSecondsForMoreSeeds : kSecondsForMinSeeds;
      is_done = MatchOf(saved, run, true) != FailureMatch::kOther ||
                (has_budget && runs.size() >= kRunsBeyondBudget && seconds > budget);
    }
    return is_done;
  };
  TrialRequest request = {.describe = trials->describe};
  request.run = [](size_t, const RunConfig& config, const RunSurroundings& surroundings, Json* report) {
    absl::StatusOr<RunResult> result = gyre::Run(config, surroundings);
    if (result.ok()) *report = SuccessesOf(result->simulation.history);
    return result;
  };
  const auto make = [&](size_t i) { return configs[open[i]]; };
  trials->RunEach(extend() ? 0 : open.size(), make, request, [&](size_t i, const Trial& trial) {
    known_[keys[open[i]]] = {.summary = trial.summary,
                             .config = make(i),
                             .passes = trial.summary.valid == Validity::kValid,
                             .successes = trial.report};
    return extend();
  });
  return runs;
}

}  // namespace gyre
