// A journal does not say what a message followed from, so the linker infers it:
//
// 1. A message with in_reply_to is the response to the request with that msg_id.
// 2. Any other message follows from the last one that its sender received, if that was at most kReaction earlier.
//    A node that speaks JSON lines reacts in one step, so a message from a later step is caused by a timer. A real
//    server needs several steps for one packet.
// 3. If that message came from the destination and is not a response itself, the two are a request and its response.
// 4. A client's request follows from nothing.
//
// The links are guesses where a node reads several messages at once. They select evidence and never decide a verdict.
#include "tools/trace/linker.h"

#include <algorithm>

#include "sim/base/concat.h"
#include "sim/history/packet_text.h"
#include "tools/trace/body_scan.h"

namespace gyre {
namespace {

constexpr size_t kMaxNames = 1'000;  // nodes choose the types of their messages
constexpr size_t kNameBytes = 60;

}  // namespace

bool ToRawEvent(const JournalRecord& record, RawEvent* event) {
  using Kind = TraceEvent::Kind;
  // In the order of JournalRecord::Kind, from kSend on.
  constexpr Kind kKinds[] = {Kind::kSend,  Kind::kReceive, Kind::kDrop,  Kind::kHold,  Kind::kStart,
                             Kind::kDeath, Kind::kFinding, Kind::kFault, Kind::kPhase, Kind::kPacket};
  static_assert(std::size(kKinds) == static_cast<size_t>(JournalRecord::Kind::kPacket));
  if (record.kind == JournalRecord::Kind::kEndpoint) return false;
  event->kind = kKinds[static_cast<size_t>(record.kind) - 1];
  event->time = record.time;
  event->node = record.node.value();
  event->peer = record.peer.value();
  event->message = record.message.value();
  event->text = record.text;
  if (event->kind != Kind::kPacket) return true;
  PacketSummary packet;
  if (!ParseSummary(record.text, &packet)) return false;
  if (packet.kind == Packet::Kind::kTook || packet.kind == Packet::Kind::kAck) return false;
  event->packet_type = PacketType(packet, event->node);
  event->size = static_cast<uint32_t>(std::min<uint64_t>(ContentOf(packet).size, UINT32_MAX));
  event->has_payload =
      packet.size > 0 && (packet.kind == Packet::Kind::kData || packet.kind == Packet::Kind::kDatagram);
  return true;
}

bool Linker::NumberIndex::Append(uint64_t id, uint32_t number) {
  if (!entries_.empty() && id <= entries_.back().first) return false;
  entries_.emplace_back(id, number);
  return true;
}

uint32_t Linker::NumberIndex::Find(uint64_t id) const {
  if (entries_.empty() || id > entries_.back().first) return kNoMessageNumber;
  // IDs differ by at least 1, which bounds how far back this one can be.
  const uint64_t distance = std::min<uint64_t>(entries_.back().first - id, entries_.size() - 1);
  auto found = entries_.end() - 1 - static_cast<std::ptrdiff_t>(distance);
  if (found->first != id) found = std::lower_bound(found, entries_.end(), std::pair(id, uint32_t{0}));
  return found->first == id ? found->second : kNoMessageNumber;
}

uint16_t Linker::NumberOf(std::string_view name, NameNumbers* numbers, std::vector<std::string>* names) {
  name = name.substr(0, kNameBytes);
  if (const auto found = numbers->find(ToAbsl(name)); found != numbers->end()) return found->second;
  if (names->size() >= kMaxNames) return static_cast<uint16_t>(names->size() - 1);
  names->emplace_back(names->size() + 1 == kMaxNames ? "(others)" : name);
  return (*numbers)[std::string(name)] = static_cast<uint16_t>(names->size() - 1);
}

uint32_t Linker::Add(const RawEvent& event) {
  if (!event.is_transfer() && event.kind != TraceEvent::Kind::kHold) return kNoMessageNumber;
  if (endpoints_.size() < trace_.endpoints.size()) endpoints_.resize(trace_.endpoints.size());
  if (event.node >= endpoints_.size() || event.peer >= endpoints_.size()) return kNoMessageNumber;
  return event.kind <= TraceEvent::Kind::kPacket ? Send(event) : End(event);
}

uint32_t Linker::JustRead(uint32_t node, Instant time) const {
  if (node >= endpoints_.size()) return kNoMessageNumber;
  const EndpointState& state = endpoints_[node];
  const bool is_timer = time - state.read_at > kReaction || (!trace_.has_packets && time > state.reacted_at);
  return is_timer ? kNoMessageNumber : state.last_read;
}

uint32_t Linker::Send(const RawEvent& event) {
  if (trace_.messages.size() == kNoMessageNumber) return kNoMessageNumber;
  const auto number = static_cast<uint32_t>(trace_.messages.size());
  EndpointState& sender = endpoints_[event.node];
  TraceMessage message{.sent = event.time.ns(),
                       .ended = event.time.ns(),
                       .position = event.position,
                       .id = event.message,
                       .from = event.node,
                       .to = event.peer};
  message.is_packet = event.kind == TraceEvent::Kind::kPacket;
  trace_.has_packets = trace_.has_packets || message.is_packet;
  const bool is_client_request = !message.is_packet && trace_.IsClient(event.node);
  if (!is_client_request) message.cause = message.read = JustRead(event.node, event.time);
  if (message.read != kNoMessageNumber) sender.reacted_at = event.time;
  if (message.is_packet) {
    message.type = NumberOf(event.packet_type, &types_, &trace_.types);
    message.size = event.size;
  } else {
    const BodyLinks links = ScanBody(event.text);
    message.type = NumberOf(links.type, &types_, &trace_.types);
    if (!is_client_request) LinkToRequest(links.in_reply_to, &message);
    if (links.msg_id >= 0 && !sender.by_msg_id.Append(static_cast<uint64_t>(links.msg_id), number)) {
      other_requests_[{event.node, event.peer, links.msg_id}] = number;
    }
  }
  if (!sender.by_id.Append(event.message, number)) other_ids_[event.message] = number;
  ++trace_.endpoints[event.node].messages;
  ++trace_.endpoints[event.peer].messages;
  trace_.messages.push_back(message);
  return number;
}

void Linker::LinkToRequest(int64_t in_reply_to, TraceMessage* message) const {
  if (in_reply_to >= 0) {
    const auto other = other_requests_.find({message->to, message->from, in_reply_to});
    const uint32_t request = other != other_requests_.end()
                                 ? other->second
                                 : endpoints_[message->to].by_msg_id.Find(static_cast<uint64_t>(in_reply_to));
    if (request != kNoMessageNumber && trace_.messages[request].to == message->from) {
      message->cause = request;
      message->is_response = true;
      return;
    }
  }
  if (message->read == kNoMessageNumber) return;
  const TraceMessage& read = trace_.messages[message->read];
  message->is_response = read.from == message->to && !read.is_response;
}

uint32_t Linker::End(const RawEvent& event) {
  const auto other = other_ids_.find(event.message);
  const uint32_t number = other != other_ids_.end() ? other->second : endpoints_[event.peer].by_id.Find(event.message);
  if (number == kNoMessageNumber) return number;
  TraceMessage& message = trace_.messages[number];
  if (event.kind == TraceEvent::Kind::kHold) {
    if (!message.is_packet || message.fate != Fate::kUnderWay) return kNoMessageNumber;
    // A packet is held until it is retransmitted.
    if (!message.sent_again) message.lost = NumberOf(event.text, &reasons_, &trace_.reasons);
    message.sent_again = true;
    return number;
  }
  const bool is_delivery = event.kind == TraceEvent::Kind::kReceive;
  if (is_delivery) {
    EndpointState& receiver = endpoints_[event.node];
    receiver.last_read = number;
    receiver.read_at = event.time;
    receiver.reacted_at = Instant::Max();
  }
  // A duplicate may arrive after the original was lost.
  if (message.fate == Fate::kTaken || (message.fate == Fate::kLost && !is_delivery)) return number;
  message.ended = event.time.ns();
  message.end_position = event.position;
  message.fate = is_delivery ? Fate::kTaken : Fate::kLost;
  if (!is_delivery) message.lost = NumberOf(event.text, &reasons_, &trace_.reasons);
  return number;
}

void Linker::Finish() {
  int64_t latest = INT64_MIN;
  for (size_t i = 0; i < trace_.messages.size(); ++i) {
    latest = std::max(latest, trace_.messages[i].ended);
    if (i % Trace::kBlock == Trace::kBlock - 1) trace_.latest_ends.push_back(latest);
  }
}

}  // namespace gyre
