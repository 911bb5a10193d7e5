// Tests a cause by an experiment: runs with it and without it, under other random numbers. A pause can change which
// random numbers a program draws, so one failing run and one passing run prove nothing. One thread.
#pragma once

#include <cstddef>
#include <optional>

#include "tools/search/cause/cause.h"
#include "tools/search/trials.h"

namespace gyre {

inline constexpr size_t kMaxRerunSeeds = 100;

struct RateComparison {
  FailureRates rates;
  // A run without the cause that fails, if the cause does not raise the rate of failure.
  std::optional<RunConfig> counterexample = {};
};

// Stops once the answer is clear, after `max_seeds`, or when time runs out. All calls use the same seeds, so they share
// the runs that they have in common.
RateComparison CompareRates(const RunConfig& with, const RunConfig& without, const FailureGate& failure, Trials* trials,
                            size_t max_seeds = kMaxRerunSeeds);

}  // namespace gyre
