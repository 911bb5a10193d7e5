#include "tools/variants/waits.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "tools/variants/timing.h"

namespace gyre {
namespace {

constexpr Duration kShortestWait = Milliseconds(500);

class WaitSearch {
 public:
  WaitSearch(VariantRun plain, VariantMaker maker, Trials* trials)
      : run_(std::move(plain)), maker_(std::move(maker)), trials_(trials) {}

  std::optional<Waits> Find(const RunConfig& config) {
    for (size_t op = 0; op < config.script->main.size() && !is_cut_short_; ++op) {
      if (!run_.missed.contains(op)) continue;
      // The longest wait comes first, so that a rejected operation costs one run.
      const Duration longest = LongestWaitAt(config, config.script->main[op].at, run_.length);
      if (longest == Duration() || !KeepsWait(op, longest)) continue;
      Duration wait = kShortestWait;
      while (wait < longest && !is_cut_short_ && !KeepsWait(op, wait)) wait = wait * 2;
    }
    return is_cut_short_ ? std::nullopt : std::optional(waits_);
  }

 private:
  // Keeps the wait if the operation succeeds with it.
  bool KeepsWait(size_t op, Duration wait) {
    Waits waits = waits_;
    waits[op] = wait;
    maker_.set_waits(waits);
    std::vector<VariantRun> runs = RunVariants(maker_, {0}, nullptr, trials_);
    is_cut_short_ = runs.empty();
    if (is_cut_short_ || runs[0].missed.contains(op)) return false;
    waits_ = std::move(waits);
    run_ = std::move(runs[0]);
    return true;
  }

  Waits waits_;
  VariantRun run_;  // with `waits_`
  VariantMaker maker_;
  Trials* trials_;
  bool is_cut_short_ = false;
};

}  // namespace

std::optional<Waits> FindWaits(const RunConfig& config, VariantRun plain, VariantMaker maker, Trials* trials) {
  if (plain.missed.empty()) return Waits();
  return WaitSearch(std::move(plain), std::move(maker), trials).Find(config);
}

}  // namespace gyre
