#include "tools/run/delay_tape.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/loop/simulation.h"

namespace gyre {
namespace {

// The log describes a packet as ":2380 data 214 B".
bool IsPacket(const Message& message) { return message.body.starts_with(':'); }

// All clients count as one, because a client gets a new name after an unknown outcome.
TapedSend SendOf(Duration at, const Message& message, const Roster& roster) {
  const auto name = [&](NodeId node) {
    return roster.role(node) == NodeRole::kClient ? std::string_view() : std::string_view(roster.name(node));
  };
  const std::string_view body = message.body;
  const std::string_view type = IsPacket(message) ? body.substr(0, body.find(' ', body.find(' ') + 1)) : message.type;
  return {at, Key(type).Add(name(message.src)).Add(name(message.dest)).hash(),
          IsPacket(message) ? Key(body).hash() : body.size()};
}

}  // namespace

Json ToJson(const DelayTape& tape) {
  Json::Array all;
  for (const auto& [at, kind, size, delay, copy] : tape.sends)
    all.emplace_back(Json::Array{at.ns(), kind, size, delay, copy});
  return all;
}

DelayTape TapeFromJson(const Json& json) {
  DelayTape tape;
  for (const Json& each : json.AsArray()) {
    const Json::Array& parts = each.AsArray();
    tape.sends.push_back(
        {Duration(parts[0].AsInt()), parts[1].AsUint(), parts[2].AsUint(), parts[3].AsInt(), parts[4].AsInt()});
  }
  return tape;
}

TapeDeck::TapeDeck(const NetworkConfig& network, std::optional<int64_t> constant, const DelayTape* played,
                   DelayTape* recorded)
    : network_(network), constant_(constant), plays_(played != nullptr), recorded_(recorded) {
  if (!plays_) return;
  for (const TapedSend& send : played->sends) unused_[send.kind].emplace(send.at, send);
}

void TapeDeck::AddHooks(SimulationHooks* hooks) {
  if (!plays_ && recorded_ == nullptr) return;
  hooks->before_main = [this, next = std::move(hooks->before_main)] {
    main_start_ = CurrentVirtualTime();
    return next ? next() : absl::OkStatus();
  };
  hooks->net_log = [this, decisions = hooks->decisions, next = std::move(hooks->net_log)](
                       bool is_send, Instant now, const Message& message, const Roster& roster) {
    if (next) next(is_send, now, message, roster);
    if (is_send && main_start_.has_value()) OnSend(now, message, roster, decisions);
    if (!is_send && IsPacket(message)) OnPacketArrival(now, message);
  };
}

void TapeDeck::OnSend(Instant now, const Message& message, const Roster& roster, Decisions* decisions) {
  const TapedSend send = SendOf(now - *main_start_, message, roster);
  if (recorded_ != nullptr) {
    if (IsPacket(message)) packets_[message.id.value()] = recorded_->sends.size();
    recorded_->sends.push_back(send);
  }
  if (!plays_) return;
  const TapedSend taped = TakeNearest(send).value_or(send);
  const bool of_client =
      roster.role(message.src) == NodeRole::kClient || roster.role(message.dest) == NodeRole::kClient;
  std::vector<Decision> forced = {{"duplicate", "", taped.copy == TapedSend::kNoCopy ? 0 : 1}};
  for (const int64_t delay : {taped.delay, taped.copy}) {
    if (delay == TapedSend::kNoCopy) continue;
    forced.push_back({"loss", "", delay == TapedSend::kLost ? 1 : 0});
    if (delay != TapedSend::kLost) forced.push_back({"delay", "", DelayOf(delay, send.at - taped.at, of_client)});
  }
  decisions->ForceNext(std::move(forced));
}

std::optional<TapedSend> TapeDeck::TakeNearest(const TapedSend& send) {
  const Duration reach = std::max(Milliseconds(100), network_.latency * 4);
  std::multimap<Duration, TapedSend>& unused = unused_[send.kind];
  const auto distance = [&](const auto& entry) {
    const int64_t ns = std::abs((entry.first - send.at).ns());
    return entry.second.size == send.size ? ns : ns * 4 + reach.ns() / 8;
  };
  const auto end = unused.upper_bound(send.at + reach);
  const auto nearest = std::ranges::min_element(unused.lower_bound(send.at - reach), end, {}, distance);
  return nearest == end ? std::nullopt : std::optional(unused.extract(nearest).mapped());
}

// The message arrives at the taped time, as far as the configured network allows such a delay.
int64_t TapeDeck::DelayOf(int64_t taped, Duration lateness, bool of_client) const {
  const int64_t latency = (of_client ? network_.client_latency : network_.latency).ns();
  const int64_t jitter = network_.jitter.ns();
  // A delay of 0 is not recorded as a decision, so it is only used where a draw would also give 0.
  const int64_t mean = std::max<int64_t>(latency + jitter / 2, !of_client && network_.reorder.num > 0 ? 1 : 0);
  if (taped == TapedSend::kUsual) return constant_.value_or(mean);
  const bool is_constant = of_client || network_.distribution == LatencyDistribution::kConstant;
  const int64_t factor = is_constant ? 1 : network_.distribution == LatencyDistribution::kUniform ? 2 : 10;
  const int64_t least = std::max<int64_t>(is_constant ? latency : 0, 1);
  return std::clamp(taped - lateness.ns(), std::min(taped, least), std::max(taped, latency * factor + jitter));
}

void TapeDeck::OnDecision(const Decision& decision) {
  if (recorded_ == nullptr || recorded_->sends.empty() || !IsOfMessage(decision)) return;
  TapedSend& send = recorded_->sends.back();
  int64_t& delay = send.copy == TapedSend::kNoCopy ? send.delay : send.copy;
  if (decision.kind == "duplicate") send.copy = TapedSend::kUsual;
  if (decision.kind == "loss") delay = TapedSend::kLost;
  if (decision.kind == "delay" && decision.value != constant_) delay = std::max<int64_t>(decision.value, 1);
}

// A packet that waited behind an earlier one keeps its arrival when the earlier one is removed.
void TapeDeck::OnPacketArrival(Instant now, const Message& packet) {
  const auto index = packets_.extract(packet.id.value());
  if (index.empty() || recorded_->sends[index.mapped()].delay < 0) return;
  TapedSend& send = recorded_->sends[index.mapped()];
  const std::tuple arrival(now, packet.src, packet.dest);
  if (std::exchange(last_arrival_, arrival) != arrival) last_due_ = send.at + Duration(send.delay);
  send.delay = std::max(send.delay, (last_due_ - send.at).ns());
}

}  // namespace gyre
