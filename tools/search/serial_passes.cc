// Passes for the trials of the serial checker. A trial is one step.
#include <algorithm>

#include "tools/run/thread_schedule.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"
#include "workloads/serial/plan.h"

namespace gyre {
namespace {

// The key of the overlap that fails, or null.
Json KeyOfFailingPair(const Trial& trial) {
  for (const int64_t position : trial.witness.operations) {
    const Json* key = (*trial.history)[static_cast<size_t>(position)].value.Find("key");
    const std::optional<KeyRun> run = RunOfKey(key);
    if (run.has_value() && run->mode == RunMode::kConcurrent) return *key;
  }
  return {};
}

// From the invocation of the pair on that key until the end of both operations. Empty if the run has no such pair.
std::pair<Instant, Instant> SpanOfPair(const Trial& trial, const Json& key) {
  TrialLog log(1);
  for (uint32_t i = 0; trial.history != nullptr && i < trial.history->size(); ++i) log.Add((*trial.history)[i], i);
  for (const SerialTrial& each : log.trials()) {
    for (const KeyRun& run : each.runs) {
      if (Json(run.key) == key && run.steps.size() == each.prefix + 2)
        return {run.steps[each.prefix].from, std::max(run.steps[each.prefix].to, run.steps.back().to)};
    }
  }
  return {};
}

// A pause is pinned to a time, so it must move with its pair if the trial before that pair changes.
bool TryWithMovedPauses(Shrinker& shrinker, RunConfig config) {
  if (shrinker.Try(config)) return true;
  Json key = KeyOfFailingPair(shrinker.trial());
  if (shrinker.size().pauses == 0 || key.is_null()) return false;
  const Instant before = SpanOfPair(shrinker.trial(), key).first;
  key = "t001" + key.AsString().substr(4);  // the candidate has one trial
  const Duration shift = SpanOfPair(shrinker.Observe(config), key).first - before;
  for (Decision& each : config.overrides) {
    std::optional<BriefPauseKey> pause = BriefPauseKeyOf(config, each);
    if (!pause.has_value() || pause->window + shift < Duration()) continue;
    pause->window = pause->window + shift;
    each.key = HexKeyOf(pause->value());
  }
  return shrinker.Try(config);
}

}  // namespace

size_t CountStepsOfTrials(const Trial& trial) {
  size_t count = 0;
  for (const Op& op : trial.history == nullptr ? std::vector<Op>() : trial.history->ops()) {
    const std::optional<TrialPlan> plan =
        op.type == OpType::kInvoke ? TrialPlanOf(op.f.text(), op.value) : std::nullopt;
    if (plan.has_value()) count += plan->prefix.size() + (op.f.text() == kRaceTrial ? 2 : 1);
  }
  return count;
}

void KeepPausesOfPair(Shrinker& shrinker) {
  if (shrinker.size().pauses == 0) return;
  const auto [from, to] = SpanOfPair(shrinker.trial(), KeyOfFailingPair(shrinker.trial()));
  std::vector<Pause> pauses = PausesIn(shrinker.trial());
  std::erase_if(pauses,
                [from = from.ns(), to = to.ns()](const Pause& each) { return each[0].at < from || each[0].at > to; });
  shrinker.Try(WithPauses(shrinker.best(), pauses));
}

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
  if (!shrinker.Try(WithCalmNetwork(at(Duration()), shrinker.trial())))
    TryWithMovedPauses(shrinker, at(trials.back().from));
}

void SimplifyTrial(Shrinker& shrinker) {
  if (!shrinker.best().script.has_value() || shrinker.best().script->main.size() != 1) return;
  const auto best = [&] {
    return *TrialPlanOf(shrinker.best().script->main[0].f, shrinker.best().script->main[0].value);
  };
  const auto fails_with = [&](const TrialPlan& plan) {
    RunConfig config = shrinker.best();
    config.script->main[0].value = ToJson(plan);
    return TryWithMovedPauses(shrinker, config);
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
    if (plan.Needs(plan.prefix[i])) continue;
    plan.prefix.erase(plan.prefix.begin() + static_cast<ptrdiff_t>(i));
    fails_with(plan);
  }
}

}  // namespace gyre
