// Passes that make the remaining faults fewer, simpler or shorter.
#include <algorithm>
#include <utility>

#include "sim/faults/crash_point.h"
#include "tools/run/start_crash.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

// Finds the least size that fails, to within about 3%. That is a threshold if a smaller size has passed.
void ShortenFault(Shrinker& shrinker, FaultSize fault) {
  constexpr Duration kSmallest = Milliseconds(100);
  const size_t cuts = fault.kind == FaultSize::Kind::kLength ? 2 : 1;
  const auto fails = [&](int64_t ms) -> std::optional<bool> {
    const auto make = [&](size_t cut) {
      return WithSize(shrinker.best(), fault, Milliseconds(ms), static_cast<Cut>(cut), shrinker.trial().main_start);
    };
    if (fault.size <= kSmallest) return std::nullopt;
    bool has_grown = false;  // such a candidate is rejected, but it did not pass
    const auto on_miss = [&](size_t, const Trial& trial) { has_grown |= shrinker.failure().IsIn(trial.summary); };
    if (!shrinker.Try(cuts, make, on_miss))
      return shrinker.stopped() || has_grown ? std::nullopt : std::optional(false);
    fault.size = Milliseconds(ms);
    return true;
  };
  // The threshold may be smaller by orders of magnitude.
  const Boundary ms = FindBoundary({0, fault.size.ns() / 1'000'000}, fails, {.precision = 32, .descent = 4});
  if (ms.below == 0) return;
  shrinker.thresholds.insert(shrinker.thresholds.begin(), ThresholdOf(shrinker.best(), fault, Milliseconds(ms.below)));
}

}  // namespace

// Removes one of several beginnings that share an end, a repetition, cuts, or a crash point. With a crash point, a node
// still responds for a while after its kill.
void SimplifyFaults(Shrinker& shrinker) {
  for (bool has_changed = true; has_changed && shrinker.size().faults <= kFewItems;) {
    const Steps& all = shrinker.steps();
    std::vector<RunConfig> candidates;
    for (size_t i = 0; i < all.size(); ++i) {
      const auto beginnings = static_cast<size_t>(std::ranges::count_if(all[i].acts, IsBeginning));
      for (size_t act = 0; act < beginnings; ++act) {
        Steps steps = all;
        const auto is_optional = [](const Json::Member& field) {
          return field.first == "every" || field.first == "changes" || field.first == "site" ||
                 field.first == "closes" || field.first == "lookup" || field.first.ends_with("cuts");
        };
        Fault& fault = steps[i].acts[act];
        if (std::erase_if(fault.details.AsObject(), is_optional) > 0 &&
            NemesisOf(fault).begin.problem(fault, NodeNames(shrinker.best().nodes)).empty()) {
          candidates.push_back(WithSteps(shrinker.best(), shrinker.trial(), steps));
        }
        // The last operation before the restart has probably led the node to its crash point.
        const auto is_inside = [&](const RunStep& step) {
          return step.is_main_operation() && step.from > fault.at && step.from < all[i].to;
        };
        if (const Steps inside = Select(all, is_inside); CrashPointOf(all[i].acts[act]) > 0 && !inside.empty()) {
          Steps moved = steps;
          moved[i].acts[act].at = inside.back().from;
          candidates.push_back(WithSteps(shrinker.best(), shrinker.trial(), moved));
        }
        for (const char* name : {"later-cuts", "closes", "lookup"}) {
          const Json* kept = all[i].acts[act].details.Find(name);
          if (kept == nullptr) continue;
          Steps with_one = steps;
          with_one[i].acts[act].details.Set(name, *kept);
          if (with_one[i].acts[act].details.AsObject().size() < all[i].acts[act].details.AsObject().size())
            candidates.push_back(WithSteps(shrinker.best(), shrinker.trial(), with_one));
        }
        const Json* cuts = all[i].acts[act].details.Find("cuts");
        for (size_t cut = 0; cuts != nullptr && cuts->AsArray().size() > 1 && cut < cuts->AsArray().size(); ++cut) {
          fault.details.Set("cuts", Json::Array{cuts->AsArray()[cut]});
          candidates.push_back(WithSteps(shrinker.best(), shrinker.trial(), steps));
        }
        steps[i].acts.erase(steps[i].acts.begin() + static_cast<ptrdiff_t>(act));
        if (beginnings > 1) candidates.push_back(WithSteps(shrinker.best(), shrinker.trial(), steps));
      }
    }
    has_changed = shrinker.TryAll(candidates).has_value();
  }
}

void FindThresholds(Shrinker& shrinker) {
  // A threshold is true only if the unchanged candidate fails.
  if (LargeSizesOf(shrinker.best()).empty() || !shrinker.TryAll({shrinker.best()})) return;
  // From the last to the first, because a size that has become small drops out of the list.
  for (size_t i = LargeSizesOf(shrinker.best()).size(); i-- > 0;) {
    const std::vector<FaultSize> sizes = LargeSizesOf(shrinker.best());
    if (i < sizes.size()) ShortenFault(shrinker, sizes[i]);
  }
}

// Services poll and retry during an outage of minutes, which is then most of each candidate's cost.
void CutLongOutage(Shrinker& shrinker) {
  for (const FaultSize& fault : LargeSizesOf(shrinker.best())) {
    if (fault.kind != FaultSize::Kind::kLength || fault.size < Seconds(60)) continue;
    if (shrinker.Try(WithSize(shrinker.best(), fault, Seconds(1), Cut::kTail, shrinker.trial().main_start))) return;
  }
}

void DropStartCrash(Shrinker& shrinker) {
  if (!StartCrashOf(shrinker.best()).has_value()) return;
  RunConfig config = shrinker.best();
  config.start_crash.clear();
  shrinker.Try(config);
}

}  // namespace gyre
