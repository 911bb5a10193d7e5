// The simulated network delivers the packets of one direction once and in order, so a stream is the concatenation of
// its packets. Streams are taken at the sender. A request that never arrived is therefore decoded too.
#include "tools/trace/reassembly.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/base/concat.h"
#include "tools/wire/decode.h"

namespace gyre {
namespace {

// A client that closes sooner after its request only shuts down its own direction, as wget does.
constexpr Duration kHalfCloseWithin = Milliseconds(20);

// The packets of one direction of a connection.
struct StreamPackets {
  std::vector<std::pair<size_t, uint32_t>> data;  // the offset after each packet, and its number
  uint32_t open = kNoMessageNumber;               // the syn or the accept
  uint32_t close = kNoMessageNumber;              // the first fin, reset or refusal

  std::vector<uint32_t> Carrying(const WireMessage& message) const {
    std::vector<uint32_t> numbers;
    auto packet = std::upper_bound(data.begin(), data.end(), std::pair(message.begin, UINT32_MAX));
    for (; message.exists() && packet != data.end(); ++packet) {
      numbers.push_back(packet->second);
      if (packet->first >= message.end) break;
    }
    return numbers;
  }
};

class TcpStreams {
 public:
  explicit TcpStreams(const Trace& trace) : trace_(trace) {}

  void Add(uint32_t number, const PacketSummary& packet, std::string_view bytes) {
    using Kind = Packet::Kind;
    const bool is_from_client = At(number).from == packet.connection.initiator;
    StreamPackets& side = is_from_client ? client_ : server_;
    client_node_ = is_from_client ? At(number).from : At(number).to;
    server_node_ = is_from_client ? At(number).to : At(number).from;
    port_ = is_from_client ? packet.dest_port : packet.src_port;
    if (packet.kind == Kind::kSyn || packet.kind == Kind::kAccept) side.open = std::min(side.open, number);
    if (packet.kind == Kind::kFin || packet.kind == Kind::kReset || packet.kind == Kind::kRefuse) {
      side.close = std::min(side.close, number);
    }
    if (packet.kind != Kind::kData || packet.size == 0) return;
    is_truncated_ |= bytes.size() < packet.size;
    if (is_truncated_) return;
    is_from_client ? conversation_.ClientSends(bytes) : conversation_.ServerSends(bytes);
    side.data.emplace_back((is_from_client ? conversation_.client() : conversation_.server()).size(), number);
  }

  void Decode(DecodedTraffic* traffic) const {
    DecodedConversation decoded = DecodeConversation(conversation_);
    if (is_truncated_) decoded.gap = WireGap::kTooMuch;
    if (client_.open == kNoMessageNumber && !decoded.exchanges.empty()) decoded = {.gap = WireGap::kUndecoded};
    if (decoded.gap != WireGap::kNone) traffic->gaps.insert({decoded.gap, client_node_, server_node_, port_});
    std::vector<ServiceCall>* const calls = &traffic->calls;
    if (client_.open == kNoMessageNumber) return;
    if (client_.data.empty() && !is_truncated_ && DeliveryOf(server_.open) >= SendingOf(client_.close)) {
      return calls->push_back(FailedConnect());
    }
    for (WireExchange& exchange : decoded.exchanges) {
      // A response that gyre did not keep is not a missing response.
      const bool is_awaited = !exchange.is_one_way && (!exchange.response.exists() || !exchange.response.is_complete);
      const bool is_last = exchange.is_undecoded |= is_truncated_ && is_awaited;
      calls->push_back(CallOf(std::move(exchange)));
      calls->back().protocol = decoded.protocol;
      if (is_last) break;
    }
  }

 private:
  using Outcome = ServiceCall::Outcome;

  const TraceMessage& At(uint32_t number) const { return trace_.messages[number]; }
  // These return INT64_MAX for never.
  int64_t SendingOf(uint32_t number) const { return number == kNoMessageNumber ? INT64_MAX : At(number).sent; }
  int64_t DeliveryOf(uint32_t number) const {
    return number == kNoMessageNumber || At(number).fate != Fate::kTaken ? INT64_MAX : At(number).ended;
  }

  ServiceCall FailedConnect() const {
    ServiceCall call{At(client_.open).from, At(client_.open).to, port_, "tcp", Concat("connect to port ", port_)};
    call.sent = At(client_.open).sent;
    call.packets = {client_.open};
    if (server_.open != kNoMessageNumber) call.packets.push_back(server_.open);
    EndWithoutResponse(client_.open, AbandonedAt(client_.open), &call);
    if (call.outcome == Outcome::kClosed && server_.open == kNoMessageNumber) call.outcome = Outcome::kRefused;
    SetDropped(&call);
    return call;
  }

  ServiceCall CallOf(WireExchange exchange) const {
    const bool is_push = !exchange.request.exists();
    if (is_push) std::swap(exchange.request, exchange.response);
    const std::vector<uint32_t> asked = (is_push ? server_ : client_).Carrying(exchange.request);
    const std::vector<uint32_t> answer = server_.Carrying(exchange.is_undecoded ? WireMessage() : exchange.response);
    ServiceCall call{At(asked[0]).from, At(asked[0]).to, port_};
    call.request = std::move(exchange.request.head);
    call.request_body = std::move(exchange.request.body);
    call.parameters = std::move(exchange.request.values);
    call.request_headers = exchange.request.header_lines;
    call.has_credentials = exchange.request.has_credentials || exchange.response.has_credentials;
    for (const WireMessage* message : {&exchange.request, &exchange.response}) {
      call.masked_values.insert(call.masked_values.end(), message->masked_values.begin(), message->masked_values.end());
    }
    std::merge(asked.begin(), asked.end(), answer.begin(), answer.end(), std::back_inserter(call.packets));
    if (!is_push && asked[0] == client_.data[0].second &&
        At(asked[0]).sent - kReaction.ns() <= DeliveryOf(server_.open) && server_.open < asked[0]) {
      call.packets.insert(call.packets.begin(), {client_.open, server_.open});
    }
    call.sent = At(call.packets[0]).sent;
    if (DeliveryOf(asked[0]) != INT64_MAX) call.received = DeliveryOf(asked[0]);
    const std::vector<uint32_t> cancel = client_.Carrying(exchange.cancel);
    const int64_t cancelled = cancel.empty() ? INT64_MAX : At(cancel.back()).sent;
    const int64_t abandoned = std::min(AbandonedAt(asked.back(), exchange.response, answer), cancelled);
    if (exchange.is_undecoded) {
      call.outcome = Outcome::kUndecoded;
      call.ended = At(asked.back()).sent;
    } else if (is_push || exchange.is_one_way) {
      call.outcome = call.received == ServiceCall::kNever ? Outcome::kLost : Outcome::kOneWay;
      call.ended = At(asked.back()).ended;
    } else if (answer.empty() || !AddResponse(std::move(exchange.response), answer, abandoned, &call)) {
      EndWithoutResponse(asked.back(), abandoned, &call);
    }
    call.is_cancelled = call.outcome == Outcome::kAbandoned && call.ended == cancelled;
    SetDropped(&call);
    return call;
  }

  // Returns whether the client received the whole response.
  bool AddResponse(WireMessage response, const std::vector<uint32_t>& packets, int64_t abandoned,
                   ServiceCall* call) const {
    call->response = std::move(response.head);
    call->response_body = std::move(response.body);
    call->rows = std::move(response.values);
    call->response_headers = response.header_lines;
    call->is_unfinished = !response.is_complete;
    // A server may send more on an idle connection, such as a TLS alert, and a stream has no last packet.
    auto last = response.is_complete ? packets.end() - 1 : packets.begin();
    while (last != packets.begin() && *last > client_.close && abandoned != INT64_MAX) --last;
    call->answered = At(*last).sent;
    call->ended = DeliveryOf(*last);
    call->outcome = !response.is_complete ? Outcome::kStreaming : response.is_error ? Outcome::kError : Outcome::kOk;
    if (call->ended == INT64_MAX || call->ended > abandoned) return false;
    return response.is_complete || (abandoned == INT64_MAX && DeliveryOf(server_.close) == INT64_MAX);
  }

  // When the client closed the connection, unless it only shut down its own direction.
  int64_t AbandonedAt(uint32_t request, const WireMessage& response = {},
                      const std::vector<uint32_t>& answer = {}) const {
    const int64_t closed = SendingOf(client_.close);
    const bool has_seen_part = !response.is_complete && !answer.empty() && DeliveryOf(answer[0]) <= closed;
    return has_seen_part || closed - At(request).sent > kHalfCloseWithin.ns() ? closed : INT64_MAX;
  }

  void EndWithoutResponse(uint32_t request, int64_t abandoned, ServiceCall* call) const {
    const int64_t closed = std::max(DeliveryOf(server_.close), At(request).sent);
    const int64_t lost = At(request).fate == Fate::kLost ? At(request).ended : INT64_MAX;
    call->ended = std::min({closed, abandoned, lost, trace_.end});
    call->outcome = call->ended == closed      ? Outcome::kClosed
                    : call->ended == abandoned ? Outcome::kAbandoned
                    : call->ended == lost      ? Outcome::kLost
                                               : Outcome::kNoResponse;
    if (call->ended == closed && server_.close > call->packets.back()) call->packets.push_back(server_.close);
  }

  void SetDropped(ServiceCall* call) const {
    for (const uint32_t number : call->packets) {
      const TraceMessage& packet = At(number);
      const bool was_dropped = packet.sent <= call->ended && (packet.sent_again || packet.fate == Fate::kLost);
      if (was_dropped && call->dropped.empty()) call->dropped = trace_.reasons[packet.lost];
    }
  }

  const Trace& trace_;
  Conversation conversation_;
  StreamPackets client_;
  StreamPackets server_;
  uint32_t client_node_ = 0;
  uint32_t server_node_ = 0;
  uint16_t port_ = 0;
  bool is_truncated_ = false;
};

// A datagram is a response if earlier ones went the other way, to its source port.
void AddDatagram(const TraceMessage& message, const PacketSummary& packet, TrafficGaps* gaps) {
  if (packet.dest_port == 0) return;  // ICMP has no requests to a program
  const bool is_response = packet.src_port != packet.dest_port &&
                           gaps->contains({WireGap::kDatagram, message.to, message.from, packet.src_port});
  if (!is_response) gaps->insert({WireGap::kDatagram, message.from, message.to, packet.dest_port});
}

}  // namespace

DecodedTraffic DecodeTraffic(const Trace& trace, const Payloads& payloads) {
  BodyReader bodies(trace);
  return DecodeTraffic(trace, payloads, [&](uint32_t number) { return bodies.Read(number).value_or(""); });
}

DecodedTraffic DecodeTraffic(const Trace& trace, const Payloads& payloads,
                             absl::FunctionRef<std::string_view(uint32_t)> summary_of) {
  DecodedTraffic traffic;
  std::map<ConnectionId, TcpStreams> connections;
  for (uint32_t i = 0; i < trace.messages.size(); ++i) {
    PacketSummary packet;
    if (!trace.messages[i].is_packet || !ParseSummary(summary_of(i), &packet)) continue;
    if (packet.kind == Packet::Kind::kDatagram) {
      AddDatagram(trace.messages[i], packet, &traffic.gaps);
      continue;
    }
    TcpStreams& streams = connections.try_emplace(packet.connection, trace).first->second;
    streams.Add(i, packet, payloads.BytesOf(trace.messages[i].id, packet));
  }
  for (const auto& [id, streams] : connections) streams.Decode(&traffic);
  std::ranges::stable_sort(traffic.calls, {}, [](const ServiceCall& call) { return call.packets[0]; });
  return traffic;
}

}  // namespace gyre
