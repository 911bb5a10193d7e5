// Passes for the trials of the serial checker. A trial is one step, and a run ends with the trial that fails.
#include <algorithm>

#include "tools/search/passes.h"
#include "workloads/serial/plan.h"

namespace gyre {

// At its own time, the trial keeps its delays and its pauses.
void KeepLastTrial(Shrinker& shrinker) {
  const Steps trials =
      Select(shrinker.steps(), [&](const RunStep& step) { return step.op && step.from <= shrinker.shown(); });
  if (trials.empty() || shrinker.best().script->main.size() < 2) return;
  const auto at = [&](Duration time) {
    Steps kept = Select(shrinker.steps(), [](const RunStep& step) { return step.is_final; });
    kept.push_back(Moved(trials.back(), [&](Duration) { return time; }));
    return WithStepsUntil(shrinker.best(), shrinker.trial(), std::move(kept), NextMillisecond(time));
  };
  shrinker.TryAll({WithCalmNetwork(at(Duration()), shrinker.trial()), at(trials.back().from)});
}

void SimplifyTrial(Shrinker& shrinker) {
  if (!shrinker.best().script.has_value() || shrinker.best().script->main.size() != 1) return;
  const auto best = [&] {
    return *TrialPlanOf(shrinker.best().script->main[0].f, shrinker.best().script->main[0].value);
  };
  const auto fails_with = [&](const TrialPlan& plan) {
    RunConfig config = shrinker.best();
    config.script->main[0].value = ToJson(plan);
    return shrinker.Try(config);
  };
  // A trial ends with the interruption that fails.
  std::set<std::string> interrupted;
  for (const Op& op : shrinker.trial().history->ops()) {
    const Json* key = op.value.Find("key");
    const std::optional<KeyRun> run = RunOfKey(key);
    if (run.has_value() && run->mode == RunMode::kInterrupted) interrupted.insert(run->key);
  }
  for (size_t skipped = interrupted.size(); skipped-- > 1 && !shrinker.stopped();) {
    TrialPlan plan = best();
    plan.first_fault += skipped;
    if (fails_with(plan)) break;
  }
  for (size_t i = best().prefix.size(); i-- > 0;) {
    TrialPlan plan = best();
    const auto needs_it = [&](const std::optional<TrialStep>& step) { return step && step->Needs(plan.prefix[i]); };
    if (needs_it(plan.a) || needs_it(plan.b) || std::ranges::any_of(plan.prefix, needs_it)) continue;
    plan.prefix.erase(plan.prefix.begin() + static_cast<ptrdiff_t>(i));
    fails_with(plan);
  }
}

}  // namespace gyre
