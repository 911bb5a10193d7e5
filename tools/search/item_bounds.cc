#include "tools/search/item_bounds.h"

#include <algorithm>
#include <set>

#include "tools/search/changes.h"
#include "tools/search/minimize.h"
#include "tools/search/removals.h"
#include "tools/search/steps.h"

namespace gyre {
namespace {

constexpr Duration kResolution = Duration(100'000);

// Searches between kResolution and `most`, from the run's `own` value. Returns false if time runs out.
bool SearchBounds(Duration own, Duration most, absl::FunctionRef<std::optional<bool>(Duration)> fails,
                  ItemBounds* item) {
  bool is_whole = true;
  const auto result_is = [&](bool wanted) {
    return [&, wanted](int64_t ns) {
      const std::optional<bool> result = fails(Duration(ns));
      is_whole &= result.has_value();
      return result.has_value() ? std::optional(*result == wanted) : result;
    };
  };
  const BoundaryOptions options = {.step = kResolution.ns(), .precision = 8};
  item->low = std::min(own, kResolution);
  item->high = most;
  item->has_low = result_is(false)(item->low.ns()) == true;
  item->has_high = result_is(false)(most.ns()) == true;
  if (item->has_low) item->low = Duration(FindBoundary({item->low.ns(), own.ns()}, result_is(true), options).from);
  if (item->has_high) item->high = Duration(FindBoundary({own.ns(), most.ns()}, result_is(false), options).below);
  return is_whole;
}

// The beginning of a step, or the end of a fault.
struct StepEdge {
  Duration time;
  size_t step = 0;
  std::string noun;
};

std::vector<StepEdge> EdgesOf(const Steps& steps) {
  std::vector<StepEdge> edges;
  for (size_t i = 0; i < steps.size(); ++i) {
    if (steps[i].is_main_operation()) edges.push_back({steps[i].from, i, steps[i].name});
    for (const Fault& act : steps[i].acts) {
      edges.push_back({act.at, i, std::string(IsBeginning(act) ? "" : "end of the ") + NemesisOf(act).noun});
    }
  }
  std::ranges::stable_sort(edges, {}, &StepEdge::time);
  return edges;
}

// Moves `edge` and everything after it.
RunConfig WithShift(RunConfig config, const Trial& run, Steps steps, const StepEdge& edge, Duration shift) {
  for (size_t i = 0; i < steps.size(); ++i) {
    steps[i] = Moved(steps[i], [&](Duration time) {
      return std::pair(time, i) < std::pair(edge.time, edge.step) ? time : time + shift;
    });
  }
  config.time_limit = std::max(config.time_limit + shift, Milliseconds(1));
  return WithSteps(std::move(config), run, std::move(steps));
}

}  // namespace

std::vector<ItemBounds> FindItemBounds(const RunConfig& config, const Trial& run, Trials* trials) {
  const FailureGate failure = FailureGate::Of(run.summary);
  const auto fails = [&](const RunConfig& candidate) {
    const auto runs = trials->All(1, [&](size_t) { return candidate; });
    return runs.empty() ? std::nullopt : std::optional(failure.IsIn(runs[0].trial.summary));
  };
  std::vector<ItemBounds> all;
  for (const Removal& delay : RemovalsOf(config, run)) {
    if (delay.decision.kind != kDelay || all.size() == kFewItems) continue;
    const auto fails_with = [&](Duration value) {
      RunConfig candidate = Without(config, delay);
      candidate.overrides.back().value = value.ns();
      return fails(candidate);
    };
    const Duration own(delay.decision.value);
    const Duration most = std::max(own, Duration(*DefaultOf(config, kDelay))) * 4;
    if (ItemBounds item = {delay.at, delay.noun}; SearchBounds(own, most, fails_with, &item)) all.push_back(item);
  }
  const Steps steps = StepsOf(config, run);
  const std::vector<StepEdge> edges = EdgesOf(steps);
  const bool can_move = edges.size() > 1 && steps.size() <= kFewItems && fails(WithSteps(config, run, steps)) == true;
  for (size_t i = 1; can_move && i < edges.size(); ++i) {
    const Duration own = edges[i].time - edges[i - 1].time;
    const auto fails_with = [&](Duration gap) { return fails(WithShift(config, run, steps, edges[i], gap - own)); };
    ItemBounds item = {run.main_start + edges[i].time, edges[i].noun, edges[i - 1].noun};
    if (SearchBounds(own, own + Seconds(2), fails_with, &item)) all.push_back(item);
  }
  std::ranges::stable_sort(all, {}, &ItemBounds::at);
  return all;
}

std::optional<TurningPoint> FindCertainMoment(const RunConfig& config, const Trial& run, Trials* trials) {
  constexpr size_t kCertainReruns = 6;
  std::set<Instant> unique = {run.main_start, Instant() + run.summary.virtual_time};
  for (const Removal& item : RemovalsOf(config, run)) unique.insert(item.at + Nanoseconds(1));
  for (size_t i = 0; run.history && i < run.history->size(); ++i) unique.insert((*run.history)[i].time);
  const std::vector<Instant> times(unique.find(run.main_start), unique.end());
  const auto time = [&](int64_t i) { return times[static_cast<size_t>(i)]; };
  // Results are cached, so a second call for one time makes no runs.
  const auto failures_from = [&](int64_t i) {
    Share share;
    for (const auto& rerun : trials->All(
             kCertainReruns, [&](size_t k) { return Reseeded(config, run, time(i), config.seed + 1000 + k); })) {
      ++share.of;
      share.count += FailureGate::Of(run.summary).AtAnyTime().IsIn(rerun.trial.summary) ? 1 : 0;
    }
    return share;
  };
  const auto is_certain = [&](int64_t i) { return failures_from(i).count == kCertainReruns; };
  const Boundary found = is_certain(0) ? Boundary() : FindBoundary({0, std::ssize(times) - 1}, is_certain);
  const TurningPoint turn = {time(found.below), time(found.from), failures_from(found.below),
                             failures_from(found.from)};
  return turn.fail_after.count == kCertainReruns ? std::optional(turn) : std::nullopt;
}

}  // namespace gyre
