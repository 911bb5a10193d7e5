#include "sim/faults/long_outage.h"

#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/probe.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

// Ordinary episodes already cover the reactions that come sooner.
constexpr Duration kEarliestReaction = Seconds(5);
constexpr uint64_t kMaxReactions = 8;
constexpr uint64_t kMinEventsPerRun = 1000;

// The events that the outage may cost, as a multiple of the events of a run without it. Each doubling is half as
// likely, so all sizes get the same share of a sweep's CPU time.
uint64_t DrawBudget(Duration time_limit, const SystemView& view, Draw& draw) {
  constexpr uint64_t kMaxFactor = 16;
  uint64_t factor = 1;
  while (factor < kMaxFactor && draw.Below(2) == 0) factor *= 2;
  const int64_t parts = time_limit.ns() * 16 / std::max(view.now, Seconds(1)).ns();
  return factor * std::max(view.events * static_cast<uint64_t>(parts) / 16, kMinEventsPerRun);
}

}  // namespace

LongOutage::LongOutage(Goal goal, const EpisodeConfig& config, const SystemView& view, Duration begun,
                       Duration earliest, Draw& draw, std::vector<Duration>* pace_changes)
    : goal_(goal),
      begun_(begun),
      takeovers_(view.takeovers),
      other_signs_(view.other_signs),
      next_sign_(begun + kEarliestReaction) {
  const Duration longest = LongestOutageOf(config);
  CHECK(longest > kLongestOrdinaryHold);
  const bool is_drawn = goal == Goal::kDrawnTime || (goal == Goal::kGivingUp && draw.Below(2) == 0);
  until_ = begun + (is_drawn ? Duration(DrawMagnitude(kLongestOrdinaryHold.ns(), longest.ns(), draw)) : longest);
  if (config.longest_outage == Duration()) return;
  last_event_ = view.events + DrawBudget(config.time_limit, view, draw);
  slow_since_ = earliest;
  pace_changes->push_back(earliest);
}

LongOutage::Status LongOutage::Look(const SystemView& view, Duration earliest, Draw& draw,
                                    std::vector<Duration>* pace_changes) {
  const bool is_late = view.now >= begun_ + kEarliestReaction;
  const bool has_takeover = std::exchange(takeovers_, view.takeovers) != view.takeovers && is_late;
  const bool has_sign = std::exchange(other_signs_, view.other_signs) != view.other_signs && view.now >= next_sign_;
  const bool is_long = goal_ != Goal::kGivingUp || view.now >= begun_ + kLongestOrdinaryHold;
  Status status = view.now >= until_ || (view.events >= last_event_ && is_long) ? Status::kOver : Status::kHolding;
  if (has_takeover && goal_ != Goal::kGivingUp && (goal_ == Goal::kTakeover || draw.Below(2) == 0))
    status = Status::kReacted;
  if (has_sign && goal_ == Goal::kDrawnTime && draw.Below(8) == 0) status = Status::kReacted;
  if (has_sign) next_sign_ = view.now + (view.now - begun_) / 2;
  if (status != Status::kHolding) {
    End(earliest, pace_changes);
  } else if ((has_takeover || has_sign) && goal_ != Goal::kGivingUp && slow_since_.has_value() &&
             ++reactions_ <= kMaxReactions) {
    // A new slow period starts at the full rate, so clients observe the reaction closely.
    End(earliest, pace_changes);
    PROBE("episodes: a reaction restarts the slow period");
    slow_since_ = pace_changes->back();
    pace_changes->push_back(*slow_since_);
  }
  return status;
}

void LongOutage::End(Duration earliest, std::vector<Duration>* pace_changes) {
  if (!slow_since_.has_value()) return;
  pace_changes->push_back(std::max(earliest, *slow_since_));
  extension_ = extension_ + (pace_changes->back() - *slow_since_);
  slow_since_.reset();
}

Duration LongOutage::next_look(Duration now) const {
  return std::min(std::max(until_, now + Milliseconds(1)), now + std::max(Milliseconds(10), (now - begun_) / 256));
}

}  // namespace gyre
