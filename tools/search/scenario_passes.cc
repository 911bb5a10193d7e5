// Passes that build a small run from a few steps of the best one, with new timing. Few of their candidates fail, but
// each is cheap, and one success removes almost everything.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/faults/active_faults.h"
#include "sim/faults/fault_names.h"
#include "sim/net/hang_ups.h"
#include "tools/search/changes.h"
#include "tools/search/node_map.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

// Whether the fault has ended the operation with an unknown outcome. A timeout would come later.
bool Interrupts(const RunStep& fault, const RunStep& op) {
  if (!fault.is_fault() || !op.op.has_value() || op.outcome != OpType::kInfo || fault.from > op.to) return false;
  Duration last = fault.from;
  if (const Json* every = fault.acts[0].details.Find("every")) {
    last = last + Duration((std::min(op.to, fault.to) - last).ns() / every->AsInt() * every->AsInt());
  }
  return last > std::max(op.from, op.to - Milliseconds(500));
}

// Only `op` suffers the hang-up that it had. The result does not depend on the bytes of any request.
std::optional<RunConfig> WithHangUpOf(const RunStep& op, RunConfig config, const Trial& trial) {
  const std::vector<const TakenDecision*> all = ItemsOf(config, trial, kHangUpKind);
  const auto own = std::ranges::find_if(
      all, [&](const TakenDecision* each) { return Instant(each->decision.at) - trial.main_start >= op.from; });
  if (own == all.end() || Instant((*own)->decision.at) - trial.main_start > op.to) return std::nullopt;
  const Nemesis& nemesis = NemesisOf(nemesis_name::kHangUp);
  const auto begun = std::find_if(config.faults.rbegin(), config.faults.rend(),
                                  [&](const Fault& each) { return each.f == nemesis.begin.f && each.at <= op.to; });
  if (begun == config.faults.rend()) return std::nullopt;
  const std::vector<Fault> window = {{op.from, begun->f, begun->kind, begun->details}, {op.to, nemesis.end.f, ""}};
  std::erase_if(config.faults, [&](const Fault& each) { return &NemesisOf(each) == &nemesis; });
  config.faults = Merged(config.faults, window);
  return WithOnly(config, trial, kHangUpKind, (*own)->decision.value, {});
}

// Another node may lead at another time.
RunConfig WithRenamedNodes(RunConfig config, Draw& draw) {
  NodeMap map(&config);
  map.Shuffle(draw);
  for (Fault& fault : config.faults) fault = map.Mapped(fault);
  for (ScriptedOp& op : config.script->main) op = map.Mapped(op);
  return config;
}

// The start of the run stays the same. The reseed goes first, so that overrides of a whole kind still apply.
RunConfig WithMainSeed(RunConfig config, Instant main_start, uint64_t seed) {
  std::erase_if(config.overrides,
                [&](const Decision& each) { return each.kind == "reseed" && each.at == main_start.ns(); });
  config.overrides.insert(config.overrides.begin(), {"reseed", "", static_cast<int64_t>(seed), main_start.ns()});
  config.candidate.tape = nullptr;
  return config;
}

// The witness and `op` in sequence from `start`, on a calm network. `fault` begins `moment` after `op`, or never.
RunConfig AimedRunOf(const Shrinker& shrinker, const RunStep& op, const RunStep& fault, Duration start,
                     std::optional<Duration> moment) {
  const auto is_kept = [&](const RunStep& step) {
    return step.is_witness || step.decision == op.decision || (step.is_final && step.is_related);
  };
  Steps steps;
  for (const RunStep& step : Select(shrinker.steps(), is_kept)) {
    steps.push_back(Moved(step, [&](Duration) { return start; }));
    if (step.is_final) continue;
    if (step.decision == op.decision) {
      // Alone, a fault at another node rarely interrupts the operation.
      const std::vector<std::string> nodes = AskedNodes(shrinker.best());
      const auto is_hit = [&](const std::string& node) { return NamesNode(fault.acts, node); };
      const auto hit = std::ranges::find_if(nodes, is_hit);
      if (hit != nodes.end() && !is_hit(nodes[op.client % nodes.size()]))
        steps.back().client = static_cast<uint32_t>(hit - nodes.begin());
      if (!moment.has_value()) break;
      steps.push_back(
          Moved(fault, [&](Duration time) { return start + *moment + std::min(time - fault.from, Seconds(1)); }));
      start = steps.back().to;
    }
    start = start + Seconds(1);
  }
  const Duration limit = NextMillisecond(TimesOf(steps).back());
  const RunConfig config =
      moment ? GuessOf(shrinker, steps, limit) : WithStepsUntil(shrinker.best(), shrinker.trial(), steps, limit);
  return WithCalmNetwork(config, shrinker.trial());
}

// The times after the last invocation at which a message was sent for it, last first.
std::vector<Duration> MomentsOf(const Trial& trial) {
  std::set<Duration> moments;
  const TakenDecision* op = nullptr;
  for (const TakenDecision& taken : trial.decisions) {
    if (taken.operation.has_value()) {
      op = &taken;
      moments.clear();
    }
    if (op == nullptr || taken.decision.kind != kDelay || taken.decision.at >= AnsweredAt(*op)) continue;
    moments.insert(NextMillisecond(Duration(taken.decision.at - op->decision.at)));
  }
  return {moments.rbegin(), moments.rend()};
}

// The last 2 to 32 related operations before the failure, and their faults. If the failure shows only after the main
// phase, the window ends near the witness, or anywhere.
Steps DrawWindow(const Shrinker& shrinker, Draw& draw, Duration* end) {
  const Steps& all = shrinker.steps();
  std::vector<Duration> times;
  std::vector<size_t> witness;  // indexes of `times`
  for (const RunStep& step : all) {
    if (step.is_final || !step.is_related || step.from > shrinker.shown()) continue;
    if (step.is_witness) witness.push_back(times.size());
    times.push_back(step.from);
  }
  if (times.empty()) return {};
  const size_t size = size_t{2} << draw.Below(5);
  size_t last = times.size() - 1;
  if (!shrinker.shows_in_main_phase())
    last = std::min(last, (witness.empty() ? draw.Below(times.size()) : witness.back()) + draw.Below(size));
  // The damage is often near the first operation of the witness, long before the last.
  const bool is_early = witness.size() > 1 && draw.Below(2) == 0;
  if (is_early) last = std::min(last, witness[0] + draw.Below(size));
  const Duration from = times[last - std::min(last, size)];
  const Duration faults_from =
      (witness.empty() ? from : std::min(from, times[witness[0]])) - Milliseconds(500) * draw.Between(0, 1);
  *end = shrinker.shows_in_main_phase() || last + 1 == times.size() ? HorizonOf(shrinker) : times[last] + Seconds(1);
  const Steps faults = Select(all, [&](const RunStep& step) { return step.is_fault() && step.to >= faults_from; });
  const size_t most = witness.size() > 1 ? 1 + draw.Below(kFewFaults) : SIZE_MAX;
  const Duration faults_to = faults.size() > most ? faults[most].from : *end;
  return Select(all, [&](const RunStep& step) {
    if (step.is_fault()) return step.to >= faults_from && step.from < faults_to;
    return step.is_witness || (step.is_related && (step.is_final || (step.from >= from && step.from <= times[last])));
  });
}

// Moves the window to the start of the run, with shorter gaps, other nodes and another seed.
RunConfig MovedWindowOf(const Shrinker& shrinker, Steps steps, Duration end, Draw& draw) {
  const Duration longest_gap = draw.Below(3) == 0 ? end : Seconds(draw.Between(1, 2));
  std::map<Duration, Duration> moved;
  for (const Duration time : TimesOf(steps)) {
    const Duration start = shrinker.ready() + Milliseconds(draw.Between(0, 300));
    const Duration next =
        moved.empty() ? start : moved.rbegin()->second + std::min(time - moved.rbegin()->first, longest_gap);
    if (time < end || moved.empty()) moved[time] = next;
  }
  const auto move = [&](Duration time) {
    const auto after = moved.upper_bound(time);
    if (after == moved.begin()) return after->second;
    const Duration result = std::prev(after)->second + (time - std::prev(after)->first);
    return after == moved.end() ? result : std::min(result, after->second);
  };
  for (RunStep& step : steps) step = Moved(step, move);
  RunConfig config = WithRenamedNodes(GuessOf(shrinker, std::move(steps), NextMillisecond(move(end))), draw);
  config = WithMainSeed(std::move(config), shrinker.trial().main_start, draw.Below(1'000'000));
  const bool is_calm = draw.Below(4) == 0 || DefaultOf(config, kDelay).has_value();
  return is_calm ? WithCalmNetwork(std::move(config), shrinker.trial()) : config;
}

}  // namespace

// Equal requests are told apart by their order, so the removal of one moves the hang-ups of the others. This pass
// guesses the one hang-up that matters: first with only the witness, then with all operations.
void AimHangUp(Shrinker& shrinker) {
  constexpr size_t kMaxGuesses = 4;
  if (shrinker.size().hang_ups == 0) return;
  const Steps& all = shrinker.steps();
  Steps cut = Select(all, [&](const RunStep& op) { return op.outcome == OpType::kInfo && op.from < shrinker.shown(); });
  std::ranges::stable_sort(cut, {}, &RunStep::is_related);
  std::vector<RunConfig> guesses;
  for (const bool is_alone : {true, false}) {
    for (size_t i = cut.size(), limit = guesses.size() + kMaxGuesses; i-- > 0 && guesses.size() < limit;) {
      const auto is_kept = [&](const RunStep& step) {
        return !is_alone || step.is_witness || step.is_fault() || step.decision == cut[i].decision;
      };
      const auto guess =
          WithHangUpOf(cut[i], WithSteps(shrinker.best(), shrinker.trial(), Select(all, is_kept)), shrinker.trial());
      if (guess.has_value()) guesses.push_back(*guess);
    }
  }
  shrinker.TryAll(guesses);
}

// A fault that interrupts an operation may have to hit a short window, which any removal shifts. So the operation runs
// alone, and the fault is tried after each of its last messages. The last moments that still interrupt the operation
// are then tried again, at other nodes and times.
void AimFault(Shrinker& shrinker) {
  constexpr size_t kMaxMoments = 8;
  constexpr size_t kRetriedMoments = 3;
  constexpr size_t kRetries = 4;
  const Steps all = shrinker.steps();
  if (shrinker.size().operations <= kFewOperations || !MayMoveSteps(shrinker.best()) ||
      shrinker.trial().witness.operations.empty())
    return;
  const auto fault_of = [&](const RunStep& op) {
    return std::ranges::find_if(all, [&](const RunStep& each) { return Interrupts(each, op); });
  };
  const auto op = std::find_if(all.rbegin(), all.rend(), [&](const RunStep& each) {
    return each.is_related && each.from < shrinker.shown() && each.outcome == OpType::kInfo &&
           fault_of(each) != all.end();
  });
  if (op == all.rend()) return;
  const auto aimed = [&](Duration delay, std::optional<Duration> moment) {
    return AimedRunOf(shrinker, *op, *fault_of(*op), shrinker.ready() + delay, moment);
  };
  const std::vector<Duration> moments = MomentsOf(shrinker.Observe(aimed(Duration(), std::nullopt)));
  std::vector<Duration> retried;
  const auto on_miss = [&](size_t i, const Trial& trial) {
    if (trial.has_unknown_outcome && retried.size() < kRetriedMoments) retried.push_back(moments[i]);
  };
  if (shrinker.Try(
          std::min(moments.size(), kMaxMoments), [&](size_t i) { return aimed(Duration(), moments[i]); }, on_miss))
    return;
  shrinker.Try(retried.size() * kRetries, [&](size_t i) {
    Draw draw(0, "aim", i);
    return WithRenamedNodes(aimed(Milliseconds(draw.Between(0, 999)), retried[i % retried.size()]), draw);
  });
}

void MoveWindows(Shrinker& shrinker) {
  constexpr size_t kBatch = 2;
  constexpr size_t kMaxBatches = 200;
  if (!MayMoveSteps(shrinker.best())) return;
  const uint64_t limit = shrinker.wasted() + shrinker.window_budget;
  for (size_t batch = 0; batch < kMaxBatches && shrinker.wasted() < limit && !shrinker.stopped(); ++batch) {
    std::vector<RunConfig> candidates;
    for (size_t i = 0; i < kBatch; ++i) {
      Draw draw(0, "window", shrinker.windows++);
      Duration end;
      Steps steps = DrawWindow(shrinker, draw, &end);
      if (steps.size() >= shrinker.steps().size() || TimesOf(steps).empty()) continue;
      if (shrinker.size().fault_acts > 0 && std::ranges::none_of(steps, &RunStep::is_fault)) continue;
      candidates.push_back(MovedWindowOf(shrinker, std::move(steps), end, draw));
    }
    if (shrinker.TryAll(candidates).has_value()) return;
  }
}

}  // namespace gyre
