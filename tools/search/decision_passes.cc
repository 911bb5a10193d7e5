// Decisions have keys that count nothing, so the removal of one leaves the others as they were. The remainder of a kind
// is an override for all keys, plus the exceptions.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <numeric>
#include <utility>

#include "sim/net/hang_ups.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"
#include "workloads/program_load.h"

namespace gyre {
namespace {

// A first_ command, or one of DelaysOfStart.
bool IsOfSetup(const Decision& decision, const Trial& trial) {
  const bool stays = decision.kind == kOperationKind || (decision.kind == kDelay && trial.summary.packets > 0);
  return stays && Instant(decision.at) < trial.main_start;
}

// The value of the override for all keys of the kind.
std::optional<int64_t> DefaultOf(const RunConfig& config, std::string_view kind) {
  const auto found = std::ranges::find_if(
      config.overrides, [&](const Decision& each) { return each.kind == kind && each.key == kAnyKey; });
  return found == config.overrides.end() ? std::nullopt : std::optional(found->value);
}

// The constant delays to try, the most natural one first.
std::vector<int64_t> ConstantDelaysOf(const NetworkConfig& network) {
  const int64_t latency = network.latency.ns();
  const int64_t jitter = network.jitter.ns() / 2;
  std::vector<int64_t> constants = {latency > 0 ? latency : jitter, 2 * latency, latency / 2, latency > 0 ? jitter : 0};
  std::erase(constants, 0);
  return constants;
}

// A decision is the more likely to be needed, the more it differs from `otherwise`, and the later it comes.
void RemoveItems(Shrinker& shrinker, std::string_view kind, int64_t otherwise) {
  std::vector<Decision> items;
  std::vector<double> weights;
  for (const TakenDecision* taken : ItemsOf(shrinker.best(), shrinker.trial(), kind)) {
    items.push_back(taken->decision);
    const double size = kind == kDelay ? static_cast<double>(std::abs(taken->decision.value - otherwise)) : 1;
    weights.push_back(Instant(taken->decision.at) > shrinker.trial().witness.shown ? 1e-4 : 1 + size * size);
  }
  const auto keep = [&](std::vector<Decision> kept) {
    return WithOnly(shrinker.best(), shrinker.trial(), kind, otherwise, std::move(kept));
  };
  if (!items.empty() && DefaultOf(shrinker.best(), kind) == std::nullopt && shrinker.Try(keep({}))) return;
  shrinker.Remove(items, NeedOf(std::move(weights), 1.5), keep);
}

RunConfig WithDraws(RunConfig config, std::vector<Decision> draws, int64_t value) {
  for (Decision& draw : draws) {
    std::erase_if(config.overrides,
                  [&](const Decision& each) { return each.kind == kDrawKind && each.key == draw.key; });
    draw.value = value;
  }
  config.overrides.insert(config.overrides.end(), draws.begin(), draws.end());
  return config;
}

}  // namespace

std::vector<const TakenDecision*> ItemsOf(const RunConfig& config, const Trial& trial, std::string_view kind) {
  const int64_t otherwise = DefaultOf(config, kind).value_or(kind == kDelay ? -1 : 0);
  std::vector<const TakenDecision*> items;
  for (const TakenDecision& taken : trial.decisions) {
    const Decision& decision = taken.decision;
    if (decision.kind == kind && decision.value != otherwise && !IsOfSetup(decision, trial)) items.push_back(&taken);
  }
  return items;
}

RunConfig WithOnly(const RunConfig& config, const Trial& trial, std::string_view kind, int64_t otherwise,
                   std::vector<Decision> kept) {
  kept.insert(kept.begin(), {std::string(kind), kAnyKey, otherwise, 0});
  for (const TakenDecision& taken : trial.decisions) {
    if (taken.decision.kind == kind && IsOfSetup(taken.decision, trial)) kept.push_back(taken.decision);
  }
  return WithOverrides(config, kind, kept);
}

std::vector<std::pair<size_t, Decision>> NonzeroDrawsOf(const RunConfig& config, const Trial& trial) {
  std::vector<std::pair<size_t, Decision>> draws;
  size_t position = 0;
  for (const TakenDecision& taken : trial.decisions) {
    const Decision& decision = taken.decision;
    if (decision.kind == kOperationKind) position = 0;
    // Later draws are those of the recovery check.
    if (decision.kind != kDrawKind || Instant(decision.at) >= trial.main_start + config.time_limit) continue;
    if (decision.value > 0) draws.emplace_back(position, decision);
    ++position;
  }
  return draws;
}

std::vector<double> NeedOf(std::vector<double> weights, double expected) {
  const double sum = std::accumulate(weights.begin(), weights.end(), 0.0);
  for (double& each : weights) each = std::clamp(each * expected / sum, 1e-9, 0.45);
  return weights;
}

RunConfig WithCalmNetwork(RunConfig config, const Trial& trial) {
  const std::vector<int64_t> constants = ConstantDelaysOf(config.network);
  if (!constants.empty() && !DefaultOf(config, kDelay)) config = WithOnly(config, trial, kDelay, constants[0], {});
  if (config.network.loss.num > 0) config = WithOnly(config, trial, "loss", 0, {});
  return config.network.duplicate.num > 0 ? WithOnly(config, trial, "duplicate", 0, {}) : config;
}

// On a network without randomness, the removal of an operation shifts nothing else.
void CalmNetwork(Shrinker& shrinker) {
  const RunSize& size = shrinker.size();
  if (size.delays + size.losses + size.duplicates > 0) shrinker.Try(WithCalmNetwork(shrinker.best(), shrinker.trial()));
}

void RemoveDecisions(Shrinker& shrinker) {
  for (const char* kind : {"loss", "duplicate", "service", "thread", "disk", kHangUpKind}) {
    RemoveItems(shrinker, kind, 0);
  }
}

void RemoveDelays(Shrinker& shrinker) {
  const std::vector<int64_t> constants = ConstantDelaysOf(shrinker.best().network);
  if (constants.empty() || shrinker.size().delays == 0) return;
  const auto constant = [&](size_t i) { return WithOnly(shrinker.best(), shrinker.trial(), kDelay, constants[i], {}); };
  if (shrinker.Try(constants.size(), constant).has_value()) return;
  RemoveItems(shrinker, kDelay, DefaultOf(shrinker.best(), kDelay).value_or(constants[0]));
}

// A lower draw gives a simpler argument. Equal draws at one position are lowered together, since a failure usually
// needs equal keys. The first draw mostly picks the operation's function.
void LowerDraws(Shrinker& shrinker) {
  constexpr size_t kMaxSingles = 6;
  const auto draws = [&] { return NonzeroDrawsOf(shrinker.best(), shrinker.trial()); };
  const auto lower = [&](const std::vector<Decision>& group) {
    const auto fails = [&](int64_t value) { return shrinker.Try(WithDraws(shrinker.best(), group, value)); };
    if (!fails(0)) FindBoundary({0, group[0].value}, fails, {.precision = 16, .likely = {1}});
  };
  std::vector<Decision> arguments;
  for (const auto& [position, draw] : draws()) {
    if (position > 0) arguments.push_back(draw);
  }
  if (!arguments.empty()) shrinker.Try(WithDraws(shrinker.best(), arguments, 0));
  std::map<std::pair<size_t, int64_t>, std::vector<Decision>> groups;
  for (const auto& [position, draw] : draws()) groups[{position, draw.value}].push_back(draw);
  for (const auto& [unused, group] : groups) lower(group);
  if (const auto singles = draws(); singles.size() <= kMaxSingles) {
    for (const auto& [position, draw] : singles) lower({draw});
  }
}

}  // namespace gyre
