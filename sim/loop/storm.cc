// A storm is a long cycle of messages (traffic_watch.h). Correct protocols have such cycles too, as in a token ring, so
// a storm is a failure only if it does harm: its unread messages pile up, its rate doubles, or an operation times out.
// A fault can change the rate and cause timeouts, so gyre suspends the faults and checks whether the storm persists.
#include "sim/loop/storm.h"

#include <algorithm>
#include <utility>

#include "sim/clients/recovery.h"

namespace gyre {
namespace {

constexpr uint64_t kMessagesOfStorm = 50'000;
constexpr uint64_t kStormMessagesPerOperation = 1000;
// Two nodes may forward a request to each other until an election ends.
constexpr Duration kCalmBeforeHarm = Seconds(5);

}  // namespace

StormWatch::StormWatch(Servers* servers, ServiceWatch* watch, FaultInjector* faults, Findings* findings)
    : servers_(*servers), watch_(*watch), faults_(*faults), findings_(*findings) {
  watch->Listen([this](const Attempt& attempt) { OnAttempt(attempt); });
}

bool StormWatch::OutweighsLoad(const TrafficCycle& cycle) const {
  return cycle.count >= watch_.invocations() * kStormMessagesPerOperation;
}

void StormWatch::OnAttempt(const Attempt& attempt) {
  servers_.traffic().OnOperation();
  if (attempt.answer != Answer::kNone) return;
  const TrafficCycle* const cycle = servers_.traffic().CycleAt(attempt.completed);
  if (cycle == nullptr || cycle->first_seen < main_start_) return;
  if (cycle->since + TrafficWatch::kLongestWindow < attempt.invoked && !OutweighsLoad(*cycle)) return;
  if (std::exchange(harmful_since_, cycle->since) != cycle->since) victim_.clear();
  if (attempt.invoked >= faults_.calm_since().value_or(Instant::Max())) victim_ = attempt.f;
}

bool StormWatch::IsStorm(Instant now) const {
  const TrafficCycle* const cycle = servers_.traffic().CycleAt(now);
  return cycle != nullptr && cycle->count >= kMessagesOfStorm;
}

StormWatch::Harm StormWatch::FindHarm(bool has_clients, uint64_t servers, Instant now) {
  if (servers_.Backlog() >= kMessagesOfStorm + MessagesExplainedBy(watch_.invocations(), servers))
    return Harm::kMultiplies;
  const TrafficCycle& cycle = *servers_.traffic().CycleAt(now);
  const std::optional<Instant> calm = faults_.calm_since();
  const bool grows = cycle.first_seen >= std::max(main_start_, calm.value_or(Instant::Max())) &&
                     cycle.per_second >= 2 * cycle.first_per_second && OutweighsLoad(cycle);
  const bool has_timeout = cycle.since == harmful_since_;
  if (!has_clients || (!grows && !has_timeout)) return Harm::kNone;
  if (!calm.has_value() && !std::exchange(has_suspended_faults_, true)) faults_.Suspend(kCalmBeforeHarm * 3, now);
  if (!calm.has_value() || (*calm != Instant() && now < *calm + kCalmBeforeHarm)) return Harm::kNone;
  return has_timeout && !victim_.empty() ? Harm::kTimesOut : grows ? Harm::kGrows : Harm::kNone;
}

void StormWatch::Report(Harm harm, Instant now) {
  const TrafficCycle& cycle = *servers_.traffic().CycleAt(now);
  Json facts = Json::ObjectOf({{"what", harm == Harm::kTimesOut ? "storm-times-out" : "storm-grows"}});
  if (harm == Harm::kTimesOut) facts.Set("f", victim_);
  facts.Set("cause", servers_.CycleFacts(cycle));
  findings_.Add(NodeId(cycle.hops[0].src), {now, servers_.name(cycle.hops[0].src), kNoRecovery, std::move(facts)});
}

void StormWatch::AddWarning(Instant now) {
  const TrafficCycle* const cycle = servers_.traffic().CycleAt(now);
  if (cycle == nullptr || findings_.invalidated() || !watch_.is_probing() || !OutweighsLoad(*cycle)) return;
  const uint32_t node = cycle->hops[0].src;
  findings_.Add(NodeId(node), {now, servers_.name(node), kEndlessTraffic, servers_.CycleFacts(*cycle), false});
}

}  // namespace gyre
