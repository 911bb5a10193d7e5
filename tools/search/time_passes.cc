// Passes that end the run earlier, or move its steps. Steps keep their order, and the tape moves with them.
#include <algorithm>
#include <utility>

#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

// Moves everything from `time` on. A negative `shift` removes the time just before.
RunConfig Shifted(RunConfig config, const Trial& trial, Duration time, Duration shift) {
  const Duration tick = Nanoseconds(1);
  return WithStretch(std::move(config), {time + std::min(shift, Duration()) - tick, time},
                     tick + std::max(shift, Duration()), Cut::kTail, trial.main_start);
}

// Reports count the time from the start of the run, and not of the main phase.
Duration RoundedUp(Duration time, Duration unit, const Trial& trial) {
  const int64_t ns = (trial.main_start + time).ns();
  return time + Duration((unit.ns() - ns % unit.ns()) % unit.ns());
}

// When the operations that began before `time` are complete. One that waits for a fault to end is left out.
Duration QuietFrom(const Steps& steps, Duration time) {
  Duration quiet = time;
  for (const RunStep& step : steps) {
    if (step.is_main_operation() && step.from < time && step.to - step.from < Seconds(1))
      quiet = std::max(quiet, step.to + Milliseconds(1));
  }
  return quiet;
}

bool HasFewScriptedSteps(const Shrinker& shrinker) {
  return shrinker.best().script && shrinker.steps().size() <= kFewItems;
}

}  // namespace

bool MayMoveSteps(const RunConfig& config) {
  const auto is_risky = [](const Fault& fault) { return !NemesisOf(fault).needs_operator(fault).empty(); };
  return config.script.has_value() && std::ranges::count_if(config.faults, is_risky) <= 1;
}

// A changed run may crash a little later.
Duration HorizonOf(const Shrinker& shrinker) {
  const Duration limit = shrinker.best().time_limit;
  if (!shrinker.shows_in_main_phase()) return limit;
  return std::min(limit, shrinker.shown() + Seconds(shrinker.trial().witness.operations.empty() ? 1 : 0));
}

// The checks after the main phase may also find a damage that is much earlier than that of the witness.
void EndEarly(Shrinker& shrinker) {
  if (shrinker.shows_in_main_phase() || shrinker.size().operations <= kFewOperations) return;
  const std::vector<Duration> times = TimesOf(shrinker.steps());
  constexpr size_t kParts[] = {16, 4, 2};
  shrinker.Try(times.size() > kFewOperations ? std::size(kParts) : 0, [&](size_t i) {
    return WithStepsUntil(shrinker.best(), shrinker.trial(), shrinker.steps(),
                          NextMillisecond(times[times.size() / kParts[i]]));
  });
}

// Ends the main phase at the failure, or after the last step. A checker may need final operations that the witness
// does not name.
void ShortenTime(Shrinker& shrinker) {
  const RunConfig& best = shrinker.best();
  std::vector<RunConfig> candidates;
  const auto add = [&](const Steps& steps, Duration limit) {
    const bool gains = steps.size() < shrinker.steps().size() || limit < best.time_limit * 4 / 5;
    if (gains) candidates.push_back(WithStepsUntil(best, shrinker.trial(), steps, limit));
    return gains;
  };
  const std::vector<Duration> times = TimesOf(shrinker.steps());
  if (!shrinker.shows_in_main_phase()) {
    const Duration last = NextMillisecond(times.empty() ? Duration() : times.back());
    for (const Duration limit : {last, last + Seconds(1)}) add(shrinker.steps(), limit);
  } else {
    const auto is_earlier = [&](const RunStep& step) { return step.from < shrinker.shown() && !step.is_final; };
    if (add(Select(shrinker.steps(), is_earlier), HorizonOf(shrinker))) candidates.back().converge_within = Duration();
    add(Select(shrinker.steps(), [&](const RunStep& step) { return is_earlier(step) || step.is_final; }),
        HorizonOf(shrinker));
  }
  shrinker.TryAll(candidates);
}

// Removes idle time in whole seconds, so that most periodic timers keep their phase. FindThresholds shortens a long
// fault more exactly, so its gaps go only all at once.
void CloseGaps(Shrinker& shrinker) {
  constexpr size_t kMaxSingles = 3;
  if (!MayMoveSteps(shrinker.best())) return;
  std::vector<std::pair<Duration, Duration>> gaps;  // the end of each, and its removable time; last first
  Duration previous = shrinker.ready() - Seconds(1);
  for (const Duration time : TimesOf(shrinker.steps())) {
    const Duration idle = Seconds((time - std::exchange(previous, time)).ns() / Seconds(1).ns() - 1);
    if (idle > Duration()) gaps.emplace(gaps.begin(), time, idle);
  }
  RunConfig all = shrinker.best();
  for (const auto& [end, idle] : gaps) all = Shifted(std::move(all), shrinker.trial(), end, Duration() - idle);
  if (gaps.empty() || (shrinker.size().operations <= kFewOperations && shrinker.Try(all))) return;
  std::erase_if(gaps, [&](const auto& gap) {
    return std::ranges::any_of(shrinker.steps(), [&](const RunStep& step) {
      return step.is_fault() && step.to - step.from >= kLongFault && step.from < gap.first && gap.first <= step.to;
    });
  });
  while (gaps.size() > kMaxSingles)
    gaps.erase(std::ranges::min_element(gaps, {}, &std::pair<Duration, Duration>::second));
  for (const auto& [end, idle] : gaps) shrinker.Try(Shifted(shrinker.best(), shrinker.trial(), end, Duration() - idle));
}

// Ends a fault before the operations that began during it, or else begins the fault after them.
void SeparateFaults(Shrinker& shrinker) {
  for (size_t i = 0; i < shrinker.steps().size() && HasFewScriptedSteps(shrinker); ++i) {
    const Steps all = shrinker.steps();
    const RunStep& fault = all[i];
    const auto is_inside = [&](const RunStep& step) {
      return step.is_main_operation() && step.from >= fault.from && step.from < fault.to;
    };
    const auto first = std::ranges::find_if(all, is_inside);
    if (!fault.is_fault() || first == all.end() || fault.to - fault.from >= kLongFault) continue;
    const Duration last = std::find_if(all.rbegin(), all.rend(), is_inside)->to;
    Steps early = all;
    Steps late = all;
    for (size_t j = 0; j < all.size(); ++j) {
      const auto after = [&](Duration from, Duration shift) {
        return Moved(all[j], [&](Duration time) { return time < from ? time : time + shift; });
      };
      if (j != i) early[j] = after(first->from, fault.to - first->from + Seconds(1));
      if (!is_inside(all[j])) late[j] = after(fault.from, last - fault.from + Milliseconds(1));
    }
    early[i] = Healed(fault, fault.to);
    const Duration limit = shrinker.best().time_limit;
    shrinker.TryAll(
        {WithStepsUntil(shrinker.best(), shrinker.trial(), early,
                        NextMillisecond(limit + fault.to - first->from + Seconds(1))),
         WithStepsUntil(shrinker.best(), shrinker.trial(), late, NextMillisecond(limit + last - fault.from))});
  }
}

// Each step moves to the next round time after the earlier operations are complete: all at once, or else one by one.
void SeparateAndRound(Shrinker& shrinker) {
  constexpr Duration kRound = Milliseconds(100);
  if (!HasFewScriptedSteps(shrinker)) return;
  const Trial& trial = shrinker.trial();
  RunConfig all = shrinker.best();
  Duration total;
  for (const Duration time : TimesOf(shrinker.steps())) {
    const Duration shift = RoundedUp(QuietFrom(shrinker.steps(), time) + total, kRound, trial) - (time + total);
    all = Shifted(std::move(all), trial, time + total, shift);
    total = total + shift;
  }
  if (total == Duration() || shrinker.Try(all)) return;
  for (size_t i = 0; i < TimesOf(shrinker.steps()).size(); ++i) {
    const Duration time = TimesOf(shrinker.steps())[i];
    const Duration quiet = QuietFrom(shrinker.steps(), time);
    std::vector<RunConfig> candidates;
    for (const Duration unit : {kRound, Milliseconds(10)}) {
      const Duration shift = RoundedUp(quiet, unit, trial) - time;
      if (shift > Duration()) candidates.push_back(Shifted(shrinker.best(), trial, time, shift));
    }
    shrinker.TryAll(candidates);
  }
}

}  // namespace gyre
