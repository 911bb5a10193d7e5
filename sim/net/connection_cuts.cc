#include "sim/net/connection_cuts.h"

#include <algorithm>

namespace gyre {

void ConnectionCuts::Set(uint32_t node, CutPlan plan) {
  plans_.erase(node);
  if (!plan.messages.empty() || plan.later > 0 || plan.closes) plans_.emplace(node, Plan{std::move(plan)});
}

void ConnectionCuts::OnArrival(Packet* packet) {
  const auto closes = [&](uint32_t node) { return plans_.contains(node) && plans_.at(node).closes; };
  if (packet->kind != Packet::Kind::kAck || (!closes(packet->src) && !closes(packet->dest))) return;
  due_.push_back(AnswerTo(*packet, Packet::Kind::kFin));
  packet->kind = Packet::Kind::kReset;
}

bool ConnectionCuts::OnSend(const Packet& packet) {
  if (plans_.empty() || packet.kind == Packet::Kind::kDatagram) return true;
  if (std::ranges::count(due_, packet.connection, &Packet::connection) > 0) return false;
  for (auto& [node, plan] : plans_) {
    if (node != packet.src && node != packet.dest) continue;
    if (packet.kind == Packet::Kind::kAccept) {
      const size_t number = plan.connections[node == packet.src ? packet.dest : packet.src]++;
      const int64_t messages = number < plan.messages.size() ? plan.messages[number] : plan.later;
      if (messages > 0) plan.left[packet.connection] = messages;
    }
    const auto left = plan.left.find(packet.connection);
    if (left == plan.left.end() || packet.bytes.empty() || --left->second > 0) break;
    plan.left.erase(left);
    due_.push_back(AnswerTo(AnswerTo(packet, Packet::Kind::kReset), Packet::Kind::kReset));
    break;
  }
  return true;
}

}  // namespace gyre
