#include "tools/search/fault_window.h"

#include <algorithm>

#include "tools/run/fault_schedule.h"
#include "tools/search/minimize.h"

namespace gyre {
namespace {

// The fault keeps its length, because a shorter outage may pass for that reason alone.
RunConfig WithFaultAt(RunConfig config, size_t fault, Duration at) {
  const Fault begun = config.faults[fault];
  for (size_t i = fault; i < config.faults.size(); ++i) {
    Fault& act = config.faults[i];
    if (!HaveSameSlot(act, begun)) continue;
    if (i > fault && IsBeginning(act)) break;
    act.at = act.at + (at - begun.at);
  }
  std::ranges::stable_sort(config.faults, {}, &Fault::at);
  return config;
}

}  // namespace

std::optional<WindowBounds> FindFaultWindow(const RunConfig& config, size_t fault, std::vector<Duration> events,
                                            const FailureGate& failure, Trials* trials) {
  std::erase_if(events, [&](Duration time) { return time <= Duration() || time >= config.time_limit; });
  if (events.empty()) return std::nullopt;
  events.insert(events.begin(), Duration());
  events.push_back(config.time_limit);
  // Gap i is between events i and i + 1. A fault precedes the other events of its instant.
  const auto time_of = [&](int64_t i) { return events[static_cast<size_t>(i)]; };
  const int64_t own =
      std::lower_bound(events.begin() + 1, events.end() - 1, config.faults[fault].at) - events.begin() - 1;
  WindowBounds bounds;
  for (const int64_t direction : {-1, 1}) {
    const int64_t farthest = direction < 0 ? own : std::ssize(events) - 2 - own;
    bool has_ended = false;
    const auto passes = [&](int64_t distance) -> std::optional<bool> {
      const int64_t gap = own + direction * distance;
      const Duration middle((time_of(gap).ns() + time_of(gap + 1).ns()) / 2);
      const absl::StatusOr<Trial> run = trials->Once(WithFaultAt(config, fault, middle));
      has_ended |= !run.ok();
      if (has_ended) return std::nullopt;
      // A run that ends before the moved fault says nothing about that time.
      const Fault moved = {.at = middle, .f = config.faults[fault].f, .kind = {}};
      return !failure.IsIn(run->summary) && WasInjected(moved, *run->history, run->main_start);
    };
    // Most windows are narrow, so the distance grows from 1.
    Boundary found = {0, 1};
    while (found.below < farthest && passes(found.from) == false)
      found = {found.from, std::min(4 * found.from, farthest)};
    if (found.below == farthest) continue;
    found = FindBoundary(found, passes);
    if (has_ended) return std::nullopt;
    (direction < 0 ? bounds.after : bounds.before) = time_of(direction < 0 ? own - found.below : own + found.from);
  }
  return bounds;
}

}  // namespace gyre
