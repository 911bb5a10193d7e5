// The steps are in docs/internals/search.md. Each has a share of the time.
#include "tools/search/bisector.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "tools/search/changes.h"

namespace gyre {

absl::Status Bisector::Begin(const RunSummary* recorded) {
  absl::StatusOr<Trial> trial = trials_->Required(config_);
  if (!trial.ok()) return trial.status();
  trial_ = *std::move(trial);
  cause_.anomaly = trial_.summary.failure.anomaly;
  return CheckSearchable(recorded, trial_.summary, "bisect");
}

// Tests the last faults first, in case time runs out.
std::optional<Removal> Bisector::FindNeededFaults() {
  trials_->BeginPhase(0.7);
  const FailureGate failure = FailureGate::Of(trial_.summary).AtAnyTime();
  std::vector<Removal> faults = RemovalsOf(config_, trial_);
  const Instant end = std::min(trial_.witness.shown, Instant() + trial_.summary.virtual_time);
  std::erase_if(faults, [&](const Removal& each) { return each.at > end || !each.fault.has_value(); });
  for (const Removal& fault : faults) {
    const NemesisAct& act = *FindNemesisAct(fault.applied.f);
    const std::string targets = act.words(fault.applied);
    cause_.faults.push_back({fault.at, Concat(NemesisOf(act).name, targets.empty() ? "" : ": ", targets)});
  }
  const Removal* needed = nullptr;
  const auto receive = [&](size_t i, const Trial& run) {
    const bool passes = PassesWithout(faults[i], config_, trial_, run);
    cause_.faults[i].without = passes                      ? FaultNeed::kPasses
                               : failure.IsIn(run.summary) ? FaultNeed::kFails
                                                           : FaultNeed::kDiffers;
    if (passes && (needed == nullptr || &faults[i] < needed)) needed = &faults[i];
    return false;
  };
  const auto without = [&](size_t i) { return Without(config_, faults[i]); };
  trials_->RunEach(faults.size(), without, {.wants_details = true}, receive);
  if (needed != nullptr) passing_ = {Without(config_, *needed), ItemName(needed->noun, needed->at)};
  std::reverse(cause_.faults.begin(), cause_.faults.end());
  trials_->BeginPhase(0.5);
  return needed == nullptr ? std::nullopt : std::optional(*needed);
}

bool Bisector::ShrinkGiven() {
  trials_->BeginPhase(0.7);
  if (shrinker_.emplace(config_, trials_).Begin().ok()) {
    shrinker_->Shrink();
    config_ = shrinker_->Result();
  }
  trials_->BeginPhase(1);
  if (!IsReduced(config_)) shrinker_.reset();
  return shrinker_.has_value();
}

void Bisector::FindBounds() {
  trials_->BeginPhase(1);
  if (trials_->stopped() || trial_.summary.operations == 0) return;
  if (!IsReduced(config_) && (passing_.has_value() || !ShrinkGiven())) return;
  const absl::StatusOr<Trial> run = trials_->Once(config_);
  if (!run.ok() || run->summary.valid != Validity::kInvalid) return;
  std::vector<Removal> items = RemovalsOf(config_, *run);
  // That the failure needs its operations says least.
  std::stable_partition(items.begin(), items.end(),
                        [](const Removal& each) { return each.decision.kind != kOperationKind; });
  for (size_t i = 0; i < std::min(items.size(), kFewItems) && !passing_.has_value(); ++i) {
    const absl::StatusOr<Trial> other = trials_->Once(Without(config_, items[i]));
    if (!other.ok() || !PassesWithout(items[i], config_, *run, *other)) continue;
    passing_ = {Without(config_, items[i]), ItemName(items[i].noun, items[i].at)};
  }
  trials_->BeginPhase(0.7);
  bounds_ = FindItemBounds(config_, *run, trials_);
  trials_->BeginPhase(1);
  certain_ = FindCertainMoment(config_, *run, trials_);
}

}  // namespace gyre
