// The methods of Episodes that follow the plan (episodes.h, outage_plan.h).
#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/faults/crash_point.h"
#include "sim/faults/episodes.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/recipes.h"

namespace gyre {
namespace {

// A correct service may exit if it starts while its dependency fails. Only a supervisor would start the service again.
bool StartsWithoutDependency(const PlanEntry& entry, const PlanEntry& other, const EpisodeConfig& config,
                             const SystemView& view) {
  const bool may_restart = entry.kind->restarts_nodes || entry.kind == &NemesisOf(nemesis_name::kChildProcess);
  return may_restart && std::ranges::any_of(DependentsOf(other.group, config, view), [&](const std::string& node) {
           return std::ranges::count(entry.group, node) > 0 && std::ranges::count(config.supervised, node) == 0;
         });
}

bool CanPair(const PlanEntry& first, const PlanEntry& second, const EpisodeConfig& config, const SystemView& view) {
  if (TargetsOf(second, config, view).empty()) return false;
  return first.aim == PlanEntry::Aim::kClients || (!StartsWithoutDependency(first, second, config, view) &&
                                                   !StartsWithoutDependency(second, first, config, view));
}

}  // namespace

// The run has had no fault yet, so it shows which entries can have an effect.
void Episodes::ListPlan(const SystemView& view) {
  for (const PlanEntry& entry : std::exchange(plan_, {})) {
    if (!TargetsOf(entry, config_, view).empty()) tried_[entry.name] = false;
  }
}

bool Episodes::BeginStep(const SystemView& view) {
  step_.reset();
  while (!steps_.empty() && TargetsOf(steps_.front().entry, config_, view).empty()) steps_.erase(steps_.begin());
  follows_plan_ = !steps_.empty();
  if (!follows_plan_) return false;
  step_ = steps_.front();
  steps_.erase(steps_.begin());
  const PlanEntry& entry = step_->entry;
  wants_second_ = step_->second.has_value();
  if (entry.way != kAtFileChanges) {
    InjectEntry(entry, view);
    if (step_->inside.has_value()) inside_at_ = earliest_ + Magnitude(unit_, PlannedOutageOf(config_) / 2);
    if (!entry.is_long) tried_[entry.name] = true;
    return true;
  }
  target_ = {entry.group, NodeFor(entry, view)};
  tour_.Begin(*target_.node, entry.is_long);
  crashes_left_ = kMaxCrashesOfTour;
  const Duration length = config_.longest_outage > kLongestOrdinaryHold ? unit_ * 24 : unit_ * 3;
  tour_end_ = view.now + (entry.is_long ? PlannedOutageOf(config_) : std::min(length, kLongestOrdinaryHold));
  last_tour_event_ = entry.is_long && step_->may_end_early ? view.events + kEventsOfCheapWait : UINT64_MAX;
  Enter(State::kTouring, view.now + unit_ * 2);
  return true;
}

std::string Episodes::NodeFor(const PlanEntry& entry, const SystemView& view) {
  const NodeNameList nodes = TargetsOf(entry, config_, view);
  return LeaderOf(nodes, view, sent_at_change_).value_or(nodes[draw_.Below(nodes.size())]);
}

void Episodes::InjectEntry(const PlanEntry& entry, const SystemView& view) {
  const std::string node = NodeFor(entry, view);
  const bool has_node = entry.aim == PlanEntry::Aim::kNode || entry.aim == PlanEntry::Aim::kLeader;
  const Target target = {entry.group, has_node ? std::optional(node) : std::nullopt};
  const Prelude prelude = DrawPrelude(entry, node, earliest_, config_, draw_);
  const Duration begin = earliest_;
  // The fault itself must begin before the end of the run heals it.
  if (prelude.until < TimeLimit()) {
    planned_.faults.insert(planned_.faults.end(), prelude.faults.begin(), prelude.faults.end());
    for (const Fault& fault : prelude.faults) ConfineDamage(fault);
    earliest_ = prelude.until;
  }
  Inject(DrawPlannedFault(entry, node, config_, draw_), target, view, &entry);
  earliest_ = begin;
}

void Episodes::InjectPair(const SystemView& view) {
  const PlanEntry second = *std::exchange(step_->second, std::nullopt);
  if (!CanPair(step_->entry, second, config_, view)) return;
  const bool overlaps = PrepareSecond(*second.kind, view);
  // A node that is down cannot get a fault.
  if (view.nodes.at(NodeFor(second, view)).is_up) tried_[Concat(step_->entry.name, kPairSeparator, second.name)] = true;
  InjectEntry(second, view);
  if (overlaps) ShortenOverlap();
}

// The short fault has an id, so it ends without the long one, even if both are of one kind.
void Episodes::InjectInside(const SystemView& view) {
  const PlanEntry inside = *std::exchange(step_->inside, std::nullopt);
  if (open_.empty() || !CanPair(step_->entry, inside, config_, view)) return;
  const std::string node = NodeFor(inside, view);
  if (!view.nodes.at(node).is_up) return;
  // Power returns node by node, and an id has only one end.
  if (inside.aim == PlanEntry::Aim::kAll) return;
  tried_[Concat(step_->entry.name, kPairSeparator, inside.name)] = true;
  Fault fault = DrawPlannedFault(inside, node, config_, draw_);
  fault.at = earliest_;
  const Duration end = earliest_ + inside.kind->begin.lasts(fault) + Magnitude(unit_ / 8, unit_ * 2);
  std::vector<Fault> acts = DrawEndOf(fault, end, config_, draw_);
  acts.insert(acts.begin(), std::move(fault));
  for (Fault& act : acts) act.id = "inside";
  planned_.faults.insert(planned_.faults.end(), acts.begin(), acts.end());
  if (pace_.is_slow()) pace_.BeginSlowPeriod(earliest_);
}

// Each crash of a tour is an episode: it waits for the node to reach its site, and then for the node to recover.
void Episodes::ContinueTour(const SystemView& view) {
  const PlanEntry& entry = step_->entry;
  const bool is_complete = view.now >= tour_end_ || crashes_left_ == 0;
  const bool is_over = is_complete || view.events >= last_tour_event_;
  if (!open_.empty()) {
    if (view.nodes.at(*target_.node).is_up && !is_over) return;
    --crashes_left_;
    return Heal();
  }
  if (const std::optional<std::string> site = is_over ? std::nullopt : tour_.Next(draw_)) {
    Fault fault = DrawPlannedFault(entry, *target_.node, config_, draw_);
    SetCrashSite(*site, &fault);
    return Open(std::move(fault));
  }
  if (!is_over && (entry.is_long || view.now < until_)) return;
  tried_[entry.name] = is_complete || !entry.is_long;  // also if the node changes no file
  step_.reset();
  paced_from_ = earliest_;
  Enter(State::kCalm, view.now);
}

// The plan must not run out of time because a system reacts or recovers slowly. So the clients run at the full rate
// only just after each change, and the rest of a wait extends the run.
void Episodes::PaceSteps(const SystemView& view) {
  if (long_outage_.has_value() || config_.longest_outage <= kLongestOrdinaryHold) return;
  const bool is_waiting = view.now >= paced_from_ + unit_ || TimeLimit() - earliest_ < unit_ * 3;
  const bool has_given_up = state_ == State::kRecovering && view.now > until_;
  // A long entry that is still ahead keeps its share of the extension.
  const bool has_room = HasRoomFor(steps_.empty() ? unit_ : config_.longest_outage + unit_);
  if (!follows_plan_ || !is_waiting || has_given_up || !has_room || !next_look_.has_value()) {
    pace_.EndSlowPeriod(earliest_);
  } else if (!pace_.is_slow() || paced_from_ == earliest_) {
    pace_.BeginSlowPeriod(earliest_);
  }
}

}  // namespace gyre
