#include "sim/net/network.h"

#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/digest.h"

namespace gyre {
namespace {

// How much longer a message takes that others are to overtake: from 1 ms to 1 s, each doubling with the same chance.
int64_t DrawHold(Draw& draw) {
  constexpr uint64_t kDoublings = 10;
  const int64_t from = Milliseconds(int64_t{1} << draw.Below(kDoublings)).ns();
  return from + draw.Between(0, from);
}

bool IsBetweenServers(NodeId src, NodeId dest, const Roster& roster) {
  return roster.role(src) != NodeRole::kClient && roster.role(dest) != NodeRole::kClient;
}

}  // namespace

Network::Network(const NetworkConfig& config, Decisions* decisions) : config_(config), decisions_(decisions) {
  CHECK(decisions != nullptr);
}

uint64_t Network::NameHash(NodeId id, const Roster& roster) {
  while (name_hashes_.size() <= id.value()) {
    name_hashes_.push_back(Hash64(roster.name(NodeId(static_cast<uint32_t>(name_hashes_.size())))));
  }
  return name_hashes_[id.value()];
}

uint64_t Network::FateKey(NodeId src, NodeId dest, uint64_t content_hash, const Roster& roster) {
  const uint64_t src_hash = NameHash(src, roster);
  const uint64_t dest_hash = NameHash(dest, roster);
  const uint64_t content = Key("link").Add(src_hash).Add(dest_hash).Add(content_hash).hash();
  uint64_t occurrence = 0;
  if (!seen_.insert(content).second) occurrence = ++repeated_[content];
  return Key("fate").Add(content).Add(occurrence).hash();
}

int64_t Network::DrawDelay(bool between_servers, Draw& draw) const {
  Duration delay = config_.jitter.ns() > 0
                       ? Duration(static_cast<int64_t>(draw.Below(static_cast<uint64_t>(config_.jitter.ns()))))
                       : Duration();
  if (!between_servers) return (delay + config_.client_latency).ns();
  switch (config_.distribution) {
    case LatencyDistribution::kConstant:
      delay = delay + config_.latency;
      break;
    case LatencyDistribution::kUniform:
      delay = delay + Duration(draw.Between(0, 2 * config_.latency.ns()));
      break;
    case LatencyDistribution::kExponential:
      delay = delay + draw.Exponential(config_.latency);
      break;
  }
  return delay.ns();
}

std::optional<Instant> Network::Arrival(uint64_t key, NodeId src, NodeId dest, const Roster& roster, Instant now,
                                        uint64_t bytes) {
  return Arrival(key, src, dest, roster, now, bytes, Ratio());
}

std::optional<Instant> Network::Arrival(uint64_t key, NodeId src, NodeId dest, const Roster& roster, Instant now,
                                        uint64_t bytes, Ratio reorder) {
  const bool between_servers = IsBetweenServers(src, dest, roster);
  if (between_servers && links_.IsBroken(src, dest, now)) return std::nullopt;
  // Asked even without a loss rate: an override may lose one message of a run that loses none.
  const bool lost = decisions_->Choose("loss", key, now, 0, [&](Draw& draw) {
    const auto is_lossless = [&](NodeId end) { return std::ranges::contains(lossless_, roster.name(end)); };
    return static_cast<int64_t>(between_servers && draw.Chance(Now(config_.loss)) && !is_lossless(src) &&
                                !is_lossless(dest));
  }) != 0;
  if (lost) {
    Acts(&loss_);
    return std::nullopt;
  }
  const int64_t delay = decisions_->Choose("delay", key, now, 0, [&](Draw& draw) {
    const int64_t usual = DrawDelay(between_servers, draw);
    if (!between_servers || !draw.Chance(Now(reorder))) return usual;
    Acts(&reorder_);
    return usual + DrawHold(draw);
  });
  // An override may say anything; a message cannot arrive before it was sent.
  const Instant at = now + Duration(delay < 0 ? 0 : delay);
  return between_servers ? at + links_.Delay(src, dest, bytes, now) : at;
}

Deliveries Network::Route(const Message& message, const Roster& roster, Instant now) {
  const uint64_t key = FateKey(message.src, message.dest, message.content_hash, roster);
  Deliveries deliveries;
  const auto deliver = [&](uint64_t fate_key) {
    const std::optional<Instant> at =
        Arrival(fate_key, message.src, message.dest, roster, now, message.body.size(), config_.reorder);
    if (at.has_value()) deliveries.push_back({*at, fate_key});
  };
  deliver(key);
  if (config_.duplicate.num == 0 || !IsBetweenServers(message.src, message.dest, roster)) return deliveries;
  const bool twice = decisions_->Choose("duplicate", key, now, 0, [&](Draw& draw) {
    return static_cast<int64_t>(draw.Chance(Now(config_.duplicate)));
  }) != 0;
  if (!twice) return deliveries;
  // The copy has a fate of its own.
  deliver(Key("copy").Add(key).hash());
  if (deliveries.size() == 2) Acts(&duplicate_);
  return deliveries;
}

// A copy of the name goes into acted_ once, so that later acts cost nothing.
void Network::Acts(std::string* name) {
  if (!name->empty()) acted_.insert(std::exchange(*name, ""));
}

std::set<std::string> Network::acted() const {
  std::set<std::string> names = links_.acted();
  names.insert(acted_.begin(), acted_.end());
  return names;
}

}  // namespace gyre
