#include "sim/net/hang_ups.h"

#include <algorithm>

#include "sim/base/rng.h"

namespace gyre {
namespace {

// The moment counts events and not time, so it suits fast and slow servers, and survives a change of the latency.
int64_t DrawMoment(Draw& draw) {
  constexpr uint64_t kOctaves = 7;  // a replicated write takes up to about a hundred events
  if (draw.Below(3) > 0) return 0;
  const uint64_t choice = draw.Below(kOctaves + 2);
  if (choice == kOctaves) return -draw.Between(1, 99);
  // Many servers handle a request in one step, and see a hang-up only if it is there before that step.
  const int64_t least = int64_t{1} << (choice > kOctaves ? 0 : choice);
  return draw.Between(least, 2 * least - 1);
}

bool HasData(const Packet& packet) { return packet.kind == Packet::Kind::kData && !packet.bytes.empty(); }

}  // namespace

bool HangUps::Enable(uint32_t node, bool is_enabled, std::set<uint32_t> from) {
  return is_enabled ? enabled_.emplace(node, from.empty() ? clients_ : from).second : enabled_.erase(node) > 0;
}

bool HangUps::OnSend(Packet* packet, Instant now) {
  if ((enabled_.empty() && doomed_.empty() && closed_.empty()) || packet->kind == Packet::Kind::kDatagram) return true;
  const bool is_from_client = packet->src == packet->connection.initiator;
  const bool is_end = packet->kind == Packet::Kind::kFin || packet->kind == Packet::Kind::kReset;
  if (is_from_client && closed_.contains(packet->connection)) return packet->kind == Packet::Kind::kReset;
  const auto doomed = doomed_.find(packet->connection);
  if (doomed == doomed_.end()) {
    if (is_from_client && HasData(*packet) && enabled_.contains(packet->dest)) Decide(packet, now);
  } else if (!is_from_client && HasData(*packet) && doomed->second.has_arrived) {
    HangUp(doomed);  // the server was faster, so the client loses the response
  } else if (is_end && !closed_.contains(doomed->first)) {
    doomed_.erase(doomed);
  }
  return true;
}

void HangUps::Decide(Packet* request, Instant now) {
  if (!enabled_.at(request->dest).contains(request->src)) return;
  const NodeId client(request->src);
  const uint64_t content = Key(kHangUpKind).Add(Summarize(*request).hash).hash();
  const uint64_t key = transit_->network().FateKey(client, NodeId(request->dest), content, transit_->roster());
  const int64_t moment = decisions_->Choose(kHangUpKind, key, now, 0, DrawMoment);
  if (moment == 0) return;
  const Packet fin = AnswerTo(AnswerTo(*request, Packet::Kind::kFin), Packet::Kind::kFin);
  doomed_[request->connection] = {.fin = fin, .events = std::max<int64_t>(moment, 1) - 1};
  if (moment > 0) return;
  const auto percent = static_cast<size_t>(-std::max<int64_t>(moment, -100));
  // A real connection ends between two writes or two segments.
  constexpr size_t kSegmentBytes = 1448;
  const size_t segments = std::max<size_t>(1, request->bytes.size() * percent / 100 / kSegmentBytes);
  if (percent < 100) request->bytes.resize(std::min(request->bytes.size(), segments * kSegmentBytes));
  closed_.insert(request->connection);
}

void HangUps::OnArrival(const Packet& packet) {
  const auto doomed = doomed_.find(packet.connection);
  if (doomed == doomed_.end() || !HasData(packet) || packet.dest != doomed->second.fin.dest) return;
  doomed->second.has_arrived = true;
  if (doomed->second.events == 0) HangUp(doomed);
}

void HangUps::OnEvent(uint32_t node) {
  for (auto next = doomed_.begin(); next != doomed_.end();) {
    const auto each = next++;
    Doomed& doomed = each->second;
    if (doomed.has_arrived && doomed.fin.dest == node && --doomed.events == 0) HangUp(each);
  }
}

void HangUps::HangUp(std::map<ConnectionId, Doomed>::iterator doomed) {
  closed_.insert(doomed->first);
  due_.push_back(std::move(doomed->second.fin));
  doomed_.erase(doomed);
}

}  // namespace gyre
