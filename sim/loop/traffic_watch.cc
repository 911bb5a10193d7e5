// A message counts as caused by the last one that its sender read in the same step. A heartbeat has no such cause, so
// it is never part of a cycle, however often it is sent. Only samples are counted, in windows of up to a second.
#include "sim/loop/traffic_watch.h"

#include <algorithm>
#include <functional>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/rng.h"

namespace gyre {
namespace {

constexpr uint64_t kMessagesPerSample = 17;  // a prime, so that each message of a short cycle is sampled
constexpr uint64_t kMaxSamplesInWindow = 1000;
constexpr uint64_t kMinSamplesOfHop = 5;
constexpr uint64_t kMessagesOfLongCycle = 2000;
constexpr Duration kTightReconnect = Milliseconds(1);
constexpr uint64_t kMinReconnects = 500;

uint64_t KindOfPacket(const Packet& packet) {
  return Key(ToString(packet.kind)).Add(packet.src).Add(packet.dest).Add(ServicePort(packet)).hash();
}

// The kernel sends these, so they follow from the packet that has just arrived.
bool IsKernelAnswer(const Packet& packet) {
  return packet.kind == Packet::Kind::kAccept || packet.kind == Packet::Kind::kRefuse ||
         packet.kind == Packet::Kind::kAck;
}

bool HasData(const Packet& packet) { return packet.kind == Packet::Kind::kData && !packet.bytes.empty(); }

}  // namespace

TrafficWatch::TrafficWatch(const std::vector<bool>& is_watched, uint64_t servers)
    : servers_(servers), nodes_(is_watched.size()) {
  for (size_t i = 0; i < nodes_.size(); ++i) nodes_[i].is_watched = is_watched[i];
}

// A busy node reads many messages in one step. An acknowledgement among them is not the cause of what it sends.
void TrafficWatch::Arrive(uint32_t node, Kind kind) {
  const LoneSteps& steps = lone_steps_[kind % lone_steps_.size()];
  const bool causes_nothing = kind != 0 && steps.all >= kMinSamplesOfHop && steps.sending * 10 < steps.all;
  if (nodes_[node].arrivals++ == 0 || !causes_nothing) nodes_[node].arrived = kind;
}

void TrafficWatch::OnStep(uint32_t index) {
  WatchedNode& node = nodes_[index];
  if (node.had_one_arrival && node.trigger != 0) {
    LoneSteps& steps = lone_steps_[node.trigger % lone_steps_.size()];
    ++steps.all;
    steps.sending += node.has_sent ? 1 : 0;
  }
  node.trigger = std::exchange(node.arrived, 0);
  node.had_one_arrival = std::exchange(node.arrivals, 0) == 1;
  node.has_sent = false;
}

void TrafficWatch::OnArrival(uint32_t src, uint32_t dest, std::string_view type) {
  Arrive(dest, IsWatched(src) ? Hash64(type) : 0);
}

void TrafficWatch::OnArrival(const Packet& packet, Instant now) {
  if (packet.kind == Packet::Kind::kTook) return;
  WatchedNode& node = nodes_[packet.dest];
  Arrive(packet.dest, IsWatched(packet.src) ? KindOfPacket(packet) : 0);
  if (packet.kind == Packet::Kind::kRefuse) reconnects_[{packet.dest, packet.src}].refused = now;
  if (packet.connection.initiator != packet.src) return;
  if (packet.kind == Packet::Kind::kAck || HasData(packet)) {
    node.ignores_request = true;
    node.last_request = now;
  }
  if (packet.kind == Packet::Kind::kFin && node.ignores_request) {
    ++node.abandoned;
    node.longest_wait = std::max(node.longest_wait, now - node.last_request);
  }
  if (packet.kind == Packet::Kind::kReset) node.cut_off += std::exchange(node.abandoned, 0);
}

void TrafficWatch::OnSend(uint32_t src, uint32_t dest, std::string_view type, Instant now) {
  nodes_[src].has_sent = true;
  if (!IsWatched(src) || !IsWatched(dest) || !IsSampleDue()) return;
  Sample(Hash64(type), nodes_[src].trigger, {src, dest, std::string(type)}, now);
}

void TrafficWatch::OnSend(const Packet& packet, Instant now) {
  if (packet.kind == Packet::Kind::kTook) return;
  WatchedNode& node = nodes_[packet.src];
  node.has_sent = true;
  const bool is_response = HasData(packet) || packet.kind == Packet::Kind::kFin || packet.kind == Packet::Kind::kReset;
  if (is_response && packet.connection.initiator == packet.dest) {
    node.ignores_request = false;
    node.abandoned = node.cut_off = 0;
    node.longest_wait = Duration();
    node.last_response = now;
  }
  const auto link = packet.kind == Packet::Kind::kSyn ? reconnects_.find({packet.src, packet.dest}) : reconnects_.end();
  if (link != reconnects_.end()) {
    ReconnectLoop& loop = link->second.loop;
    if (loop.attempts == 0 || now - link->second.refused > kTightReconnect)
      loop = {packet.src, packet.dest, 0, now, now};
    loop.until = now;
    if (++loop.attempts >= std::max(kMinReconnects, reconnect_loop_.value_or(ReconnectLoop()).attempts))
      reconnect_loop_ = loop;
  }
  if (!node.is_watched || !IsWatched(packet.dest) || !IsSampleDue()) return;
  Sample(KindOfPacket(packet), IsKernelAnswer(packet) ? node.arrived : node.trigger,
         {packet.src, packet.dest, Concat(ToString(packet.kind), " :", ServicePort(packet))}, now);
}

bool TrafficWatch::IsSampleDue() { return ++sent_ % kMessagesPerSample == 0; }

void TrafficWatch::Sample(Kind kind, Kind trigger, TrafficCycle::Hop hop, Instant now) {
  if (samples_ == kMaxSamplesInWindow || now - window_start_ >= kLongestWindow) CloseWindow(now);
  ++samples_;
  ++all_in_window_.try_emplace(kind, Sampled{hop, now}).first->second.samples;
  if (trigger == 0) return;
  Sampled& sampled = window_.try_emplace(kind, Sampled{std::move(hop), now}).first->second;
  ++sampled.samples;
  ++sampled.triggers[trigger];
}

// Follows the commonest cause of each kind backwards, until a kind comes again. The commonest kinds are tried first.
std::vector<TrafficWatch::Kind> TrafficWatch::CycleInWindow() const {
  std::vector<Kind> starts;
  for (const auto& each : window_) starts.push_back(each.first);
  std::ranges::stable_sort(starts, std::greater(), [&](Kind kind) { return window_.at(kind).samples; });
  for (const Kind start : starts) {
    std::vector<Kind> path = {start};
    for (auto at = window_.find(start); at != window_.end(); at = window_.find(path.back())) {
      const auto& [trigger, samples] =
          *std::ranges::max_element(at->second.triggers, {}, [](const auto& each) { return each.second; });
      if (samples < kMinSamplesOfHop) break;
      if (trigger == path[0]) return {path.rbegin(), path.rend()};
      if (std::ranges::count(path, trigger) > 0) break;
      path.push_back(trigger);
    }
  }
  return {};
}

void TrafficWatch::CloseWindow(Instant now) {
  const auto most = std::ranges::max_element(all_in_window_, {}, [](const auto& each) { return each.second.samples; });
  if (most != all_in_window_.end()) commonest_ = most->second.hop;
  all_in_window_.clear();
  const uint64_t explained = MessagesExplainedBy(std::exchange(operations_, 0), servers_);
  std::vector<Kind> kinds = CycleInWindow();
  TrafficCycle cycle = {{}, now};
  for (const Kind kind : kinds) {
    const Sampled& sampled = window_.at(kind);
    cycle.hops.push_back(sampled.hop);
    cycle.since = std::min(cycle.since, sampled.first);
    cycle.count += sampled.samples * kMessagesPerSample;
  }
  const auto length = static_cast<uint64_t>(std::max<int64_t>((now - cycle.since).ns(), 1));
  cycle.first_per_second = cycle.per_second = cycle.count * static_cast<uint64_t>(Seconds(1).ns()) / length;
  // A cycle that has begun must not end just because a window has more operations.
  const bool goes_on = CycleAt(now) != nullptr && std::ranges::find_first_of(kinds, kinds_of_cycle_) != kinds.end();
  const bool is_cycle = !kinds.empty() && cycle.count > explained / (goes_on ? 4 : 1);
  if (is_cycle && goes_on) {
    cycle.since = cycle_->since;
    cycle.count += cycle_->count;
    cycle.first_per_second = cycle_->first_per_second;
  }
  cycle.first_seen = cycle.since;
  for (const Kind kind : kinds) {
    if (is_cycle && cycle.count >= kMessagesOfLongCycle) first_cycles_.try_emplace(kind, cycle.since);
    if (first_cycles_.contains(kind)) cycle.first_seen = std::min(cycle.first_seen, first_cycles_[kind]);
  }
  // The order must not depend on the kind at which the search began.
  std::rotate(cycle.hops.begin(), std::ranges::min_element(cycle.hops, {}, &TrafficCycle::Hop::name), cycle.hops.end());
  cycle_ = is_cycle ? std::optional(std::move(cycle)) : std::nullopt;
  kinds_of_cycle_ = std::move(kinds);
  window_.clear();
  window_start_ = now;
  samples_ = 0;
}

const TrafficCycle* TrafficWatch::CycleAt(Instant now) const {
  return cycle_.has_value() && now - window_start_ < kLongestWindow * 2 ? &*cycle_ : nullptr;
}

}  // namespace gyre
