// Bisector: finds the faults that a failure needs, and the bounds of its items. One thread.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "tools/search/cause/cause.h"
#include "tools/search/item_bounds.h"
#include "tools/search/removals.h"
#include "tools/search/shrinker.h"
#include "tools/search/trials.h"

namespace gyre {

// A run that passes because it lacks one item of the failing run.
struct RunWithoutItem {
  RunConfig config;
  std::string item;  // as from ItemName
};

class Bisector {
 public:
  // `trials` is borrowed.
  Bisector(RunConfig config, Trials* trials) : config_(std::move(config)), trials_(trials) {}

  // An error if the run cannot be made, or does not fail. If it was `recorded` as a failure, it must fail as it did
  // then, or the error is "aborted".
  absl::Status Begin(const RunSummary* recorded);
  // Returns the last fault without which the run passes. Faults stay untested if time runs out.
  std::optional<Removal> FindNeededFaults();
  // Finds the bounds of the items. A large run is shrunk first, unless it has a needed fault.
  void FindBounds();

  const Cause& cause() const { return cause_; }
  const RunSummary& failure() const { return trial_.summary; }  // of the given run, today
  // If FindBounds has shrunk the run, `passing`, `bounds` and `certain` describe its result.
  const std::optional<Shrinker>& shrinker() const { return shrinker_; }
  const std::optional<RunWithoutItem>& passing() const { return passing_; }
  const std::vector<ItemBounds>& bounds() const { return bounds_; }
  const std::optional<TurningPoint>& certain() const { return certain_; }

 private:
  bool ShrinkGiven();

  RunConfig config_;
  Trials* const trials_;
  Trial trial_;
  Cause cause_;
  std::optional<RunWithoutItem> passing_;
  std::optional<Shrinker> shrinker_;
  std::vector<ItemBounds> bounds_;
  std::optional<TurningPoint> certain_;
};

}  // namespace gyre
