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
                       Duration earliest, Draw& draw, Pace* pace)
    : goal_(goal),
      begun_(begun),
      pace_(pace),
      checkpoint_(kEarliestReaction / 2),
      takeovers_(view.takeovers),
      other_signs_(view.other_signs),
      next_sign_(begun + kEarliestReaction) {
  // Clients return to the full rate for the last second of a planned outage.
  const bool is_planned = goal >= Goal::kPlannedTime;
  const Duration longest = is_planned ? PlannedOutageOf(config) - Seconds(1) : LongestOutageOf(config);
  CHECK(LongestOutageOf(config) > kLongestOrdinaryHold);
  const bool is_drawn = goal == Goal::kDrawnTime;
  until_ = begun + (is_drawn ? Duration(DrawMagnitude(kLongestOrdinaryHold.ns(), longest.ns(), draw)) : longest);
  if (config.longest_outage == Duration()) return;
  if (!is_planned) last_event_ = view.events + DrawBudget(config.time_limit, view, draw);
  pace->BeginSlowPeriod(earliest);
}

// Slowed clients cost the same in each doubling of the time. So the growth between two doublings is the idle cost.
bool LongOutage::IsTooExpensive(const SystemView& view) {
  constexpr Duration kPastCommonTimeouts = Seconds(40);
  if (goal_ != Goal::kPlannedTimeIfCheap || !pace_->is_slow() || view.now < begun_ + checkpoint_) return false;
  const Duration held = std::exchange(checkpoint_, checkpoint_ * 2);
  events_.push_back(static_cast<int64_t>(view.events));
  // Operations that still fail may be waiting for a failover.
  const bool has_reacted = held >= kPastCommonTimeouts || view.served_since >= begun_ + held / 2;
  if (events_.size() < 3 || !has_reacted) return false;
  const auto latest = events_.rbegin();
  const int64_t idle_in_quarter = latest[0] - 2 * latest[1] + latest[2];
  const int64_t quarters_left = (until_ - view.now).ns() * 4 / held.ns();
  return idle_in_quarter * quarters_left > kEventsOfCheapWait && latest[0] - events_[0] > kEventsOfCheapWait / 8;
}

LongOutage::Status LongOutage::Look(const SystemView& view, Duration earliest, Draw& draw) {
  const bool is_late = view.now >= begun_ + kEarliestReaction;
  const bool has_takeover = std::exchange(takeovers_, view.takeovers) != view.takeovers && is_late;
  const bool has_sign = std::exchange(other_signs_, view.other_signs) != view.other_signs && view.now >= next_sign_ &&
                        goal_ < Goal::kPlannedTime;
  if (has_takeover && (goal_ == Goal::kTakeover || (goal_ == Goal::kDrawnTime && draw.Below(2) == 0)))
    return Status::kReacted;
  if (has_sign && goal_ == Goal::kDrawnTime && draw.Below(8) == 0) return Status::kReacted;
  if (view.now >= until_) return Status::kOver;
  if (view.events >= last_event_ || IsTooExpensive(view)) return Status::kTooExpensive;
  if (has_sign) next_sign_ = view.now + (view.now - begun_) / 2;
  if ((has_takeover || has_sign) && pace_->is_slow() && ++reactions_ <= kMaxReactions) {
    PROBE("episodes: a reaction restarts the slow period");
    pace_->BeginSlowPeriod(earliest);
  }
  return Status::kHolding;
}

Duration LongOutage::next_look(Duration now) const {
  return std::min(std::max(until_, now + Milliseconds(1)), now + std::max(Milliseconds(10), (now - begun_) / 256));
}

}  // namespace gyre
