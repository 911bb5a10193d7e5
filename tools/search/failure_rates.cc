#include "tools/search/failure_rates.h"

#include <algorithm>
#include <cmath>

namespace gyre {
namespace {

// Five failures with the cause, and five passes without it, reach this level.
constexpr double kClearLevel = 0.005;
constexpr double kFinalLevel = 0.05;
constexpr size_t kSeedsOfFirstRound = 5;

// An interpreter seeds its generator during its start, so each run needs its own start.
RunConfig WithRerunSeed(const RunConfig& given, size_t i) {
  RunConfig config = WithSeed(given, 1001 + i * given.seeds_per_start);
  if (config.runner_start.loads > 0) config.runner_start.seed = config.seed;
  return config;
}

double LogOfChoices(uint64_t n, uint64_t k) {
  const auto log_factorial = [](uint64_t x) { return std::lgamma(static_cast<double>(x) + 1); };
  return log_factorial(n) - log_factorial(k) - log_factorial(n - k);
}

// Fisher's exact test: the probability that so many of all failures fall to `with`, if the cause has no effect.
double ChanceOfCoincidence(const FailureRates& rates) {
  const uint64_t failures = rates.with.count + rates.without.count;
  double chance = 0;
  for (uint64_t k = rates.with.count; k <= std::min(failures, rates.with.of); ++k) {
    chance += std::exp(LogOfChoices(rates.with.of, k) + LogOfChoices(rates.without.of, failures - k) -
                       LogOfChoices(rates.with.of + rates.without.of, failures));
  }
  return chance;
}

}  // namespace

RateComparison CompareRates(const RunConfig& with, const RunConfig& without, const FailureGate& failure, Trials* trials,
                            size_t max_seeds) {
  RateComparison result;
  FailureRates& rates = result.rates;
  std::optional<size_t> failing;  // without the cause
  const auto extend = [&](const RunConfig& config, size_t seeds, Share* share) {
    const size_t first = share->of;
    const auto count = [&](size_t i, const Trial& trial) {
      ++share->of;
      if (!failure.IsIn(trial.summary)) return false;
      ++share->count;
      if (share == &rates.without) failing = std::min(failing.value_or(SIZE_MAX), first + i);
      return false;
    };
    trials->RunEach(seeds - first, [&](size_t i) { return WithRerunSeed(config, first + i); }, {}, count);
  };
  for (size_t seeds = 0; seeds < max_seeds && !trials->stopped();) {
    seeds = std::min(seeds + std::clamp<size_t>(seeds / 2, kSeedsOfFirstRound, 20), max_seeds);
    // If neither kind of run fails, only more runs without the cause can show a rare random failure.
    if (rates.with.of < 3 * kSeedsOfFirstRound || rates.with.count + rates.without.count > 0)
      extend(with, seeds, &rates.with);
    extend(without, seeds, &rates.without);
    if (ChanceOfCoincidence(rates) < kClearLevel) break;
    if (rates.without.count >= 3 && rates.with.count <= rates.without.count + 1) break;
  }
  rates.is_raised = ChanceOfCoincidence(rates) < kFinalLevel;
  if (!rates.is_raised && failing.has_value()) result.counterexample = WithRerunSeed(without, *failing);
  return result;
}

}  // namespace gyre
