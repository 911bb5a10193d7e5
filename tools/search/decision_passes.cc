// Decisions have keys that count nothing, so the removal of one leaves the others as they were. The remainder of a kind
// is an override for all keys, plus the exceptions. Decisions about messages are removed from the tape instead.
#include <algorithm>
#include <numeric>
#include <utility>

#include "sim/net/hang_ups.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

bool IsOfSetup(const Decision& decision, const Trial& trial) {
  return decision.kind == kDelay && Instant(decision.at) < trial.main_start;
}

// The constant delays to try, the most natural one first.
std::vector<int64_t> ConstantDelaysOf(const NetworkConfig& network) {
  const int64_t latency = network.latency.ns();
  const int64_t jitter = network.jitter.ns() / 2;
  std::vector<int64_t> constants = {latency > 0 ? latency : jitter, 2 * latency, latency / 2, latency > 0 ? jitter : 0};
  std::erase(constants, 0);
  return constants;
}

// The start of servers with sockets stays as it is, because it is expensive, and a snapshot has it.
RunConfig WithConstantDelay(const RunConfig& config, const Trial& trial, int64_t constant) {
  if (trial.summary.packets > 0) return WithOnly(config, trial, kDelay, constant, {});
  return WithOverrides(config, kDelay, {{kDelay, kAnyKey, constant, 0}});
}

void RemoveItems(Shrinker& shrinker, std::string_view kind) {
  std::vector<Decision> items;
  std::vector<double> weights;
  for (const TakenDecision* taken : ItemsOf(shrinker.best(), shrinker.trial(), kind)) {
    items.push_back(taken->decision);
    weights.push_back(Instant(taken->decision.at) > shrinker.trial().witness.shown ? 1e-4 : 1);
  }
  const auto keep = [&](std::vector<Decision> kept) {
    return WithOnly(shrinker.best(), shrinker.trial(), kind, 0, std::move(kept));
  };
  if (!items.empty() && DefaultOf(shrinker.best(), kind) == std::nullopt && shrinker.Try(keep({}))) return;
  if (shrinker.Remove(items, NeedOf(std::move(weights), 1.5), keep)) shrinker.tested_kinds.emplace(kind);
}

RunConfig WithSends(RunConfig config, std::vector<TapedSend> sends) {
  config.candidate.tape = std::make_shared<DelayTape>(DelayTape{std::move(sends)});
  return config;
}

// Minimizes the sends with a positive `weight`, and resets the others of them. Sends just after a step matter most.
void RemoveSends(Shrinker& shrinker, std::string_view kind, const RunConfig& base,
                 absl::FunctionRef<double(const TapedSend&)> weight, absl::FunctionRef<void(TapedSend*)> reset) {
  constexpr size_t kMaxCandidates = 32;
  const std::vector<TapedSend> sends = base.candidate.tape->sends;
  const std::vector<Duration> times = TimesOf(shrinker.steps());
  const auto reach = static_cast<double>((base.network.latency * 10 + Milliseconds(10)).ns());
  std::vector<size_t> items;
  std::vector<double> weights;
  for (size_t i = 0; i < sends.size(); ++i) {
    if (weight(sends[i]) <= 0) continue;
    const auto next = std::ranges::upper_bound(times, sends[i].at);
    const bool is_outside = next == times.begin() || sends[i].at > shrinker.shown();
    const double distance = is_outside ? 100 : static_cast<double>((sends[i].at - next[-1]).ns()) / reach;
    items.push_back(i);
    weights.push_back(weight(sends[i]) / (1 + distance * distance));
  }
  const auto keep = [&](const std::vector<size_t>& kept) {
    std::vector<TapedSend> changed = sends;
    for (const size_t i : items) {
      if (!std::ranges::binary_search(kept, i)) reset(&changed[i]);
    }
    return WithSends(base, std::move(changed));
  };
  if (items.empty() || shrinker.Try(keep({}))) return;
  if (shrinker.Remove(items, NeedOf(std::move(weights), 2), keep, kMaxCandidates)) shrinker.tested_kinds.emplace(kind);
}

void ResetDelay(TapedSend* send) {
  for (int64_t* delay : {&send->delay, &send->copy}) *delay = *delay < 0 ? *delay : TapedSend::kUsual;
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

std::vector<double> NeedOf(std::vector<double> weights, double expected) {
  const double sum = std::accumulate(weights.begin(), weights.end(), 0.0);
  for (double& each : weights) each = std::clamp(each * expected / sum, 1e-9, 0.45);
  return weights;
}

RunConfig WithCalmNetwork(RunConfig config, const Trial& trial) {
  const std::vector<int64_t> constants = ConstantDelaysOf(config.network);
  if (!constants.empty() && !DefaultOf(config, kDelay)) config = WithConstantDelay(config, trial, constants[0]);
  return WithSends(std::move(config), {});
}

// On a network without randomness, the removal of an operation shifts nothing else.
void CalmNetwork(Shrinker& shrinker) {
  const RunSize& size = shrinker.size();
  if (size.delays + size.losses + size.duplicates > 0) shrinker.Try(WithCalmNetwork(shrinker.best(), shrinker.trial()));
}

void RemoveDecisions(Shrinker& shrinker) {
  RemoveSends(
      shrinker, "duplicate", RunConfig(shrinker.best()),
      [](const TapedSend& send) { return send.copy == TapedSend::kNoCopy ? 0 : 1; },
      [](TapedSend* send) { send->copy = TapedSend::kNoCopy; });
  RemoveSends(
      shrinker, "loss", RunConfig(shrinker.best()),
      [](const TapedSend& send) { return send.delay == TapedSend::kLost ? 1 : 0; },
      [](TapedSend* send) { send->delay = TapedSend::kUsual; });
  for (const char* kind : {"service", "thread", "disk", kHangUpKind}) RemoveItems(shrinker, kind);
}

// A delay is the more likely to be needed, the more it differs from the constant one.
void RemoveDelays(Shrinker& shrinker) {
  const std::vector<int64_t> constants = ConstantDelaysOf(shrinker.best().network);
  if (constants.empty() || shrinker.size().delays == 0) return;
  std::vector<TapedSend> sends = shrinker.best().candidate.tape->sends;
  for (TapedSend& send : sends) ResetDelay(&send);
  const auto with_constant = [&](size_t i) {
    return WithSends(WithConstantDelay(shrinker.best(), shrinker.trial(), constants[i]), sends);
  };
  if (shrinker.Try(constants.size(), with_constant).has_value()) return;
  const int64_t constant = DefaultOf(shrinker.best(), kDelay).value_or(constants[0]);
  const auto weight = [&](const TapedSend& send) {
    const int64_t delay = std::max(send.delay, send.copy);
    const auto difference = static_cast<double>(delay - constant);
    return delay < 0 ? 0 : 1 + difference * difference;
  };
  RemoveSends(shrinker, kDelay, WithOnly(shrinker.best(), shrinker.trial(), kDelay, constant, {}), weight, ResetDelay);
}

}  // namespace gyre
