#include "tools/search/sweep/doublecheck.h"

#include <algorithm>

#include "sim/base/check.h"
#include "sim/base/rng.h"

namespace gyre {

RunCost CostOf(const RunResult& result) {
  constexpr uint64_t kMaxCheapCalls = 50'000;  // system calls; about a second of CPU time
  uint64_t calls = 0;
  for (const NodeReport& node : result.nodes) calls += node.calls;
  return calls > kMaxCheapCalls ? RunCost::kExpensive : RunCost::kCheap;
}

bool RunsTwice(const SweepOptions& options, uint64_t seed, RunCost cost) {
  constexpr uint64_t kUncheckedExpensiveSeeds = 19;
  if (options.doublecheck) return true;
  if (options.doublecheck_ratio.num == 0) return false;
  if (options.doublecheck_ratio.num >= options.doublecheck_ratio.den) return true;
  CHECK(options.seeds.has_value());
  const SeedRange& seeds = *options.seeds;
  const uint64_t unchecked = cost == RunCost::kCheap ? 0 : std::min(kUncheckedExpensiveSeeds, seeds.last - seeds.first);
  const uint64_t first = seeds.first + unchecked;
  return seed == first || (seed > first && Draw(seed, "doublecheck", 0).Chance(options.doublecheck_ratio));
}

}  // namespace gyre
