// Linked (recorder.h): expresses the linker's links as links between events, and adds the facts that need bodies.
#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "sim/base/rng.h"
#include "tools/trace/linker.h"
#include "tools/trace/recorder.h"

namespace gyre {
namespace {

class EventLinks {
 public:
  explicit EventLinks(Trace* trace)
      : trace_(*trace), events_(trace->events), linker_(trace), deliveries_(trace->endpoints.size(), kNoEvent) {}

  void Add(TraceEvent event) {
    using Kind = TraceEvent::Kind;
    if (event.kind == Kind::kDecision && Absorb(event)) return;
    RawEvent raw{event.kind, event.time, event.node, event.peer, event.message, event.text};
    if (event.kind == Kind::kPacket) raw.packet_type = event.text;
    const uint32_t number = linker_.Add(raw);
    send_events_.resize(trace_.messages.size(), kNoEvent);
    if (raw.is_transfer() && number == kNoMessageNumber) return;
    // Handshakes and other empty packets are messages, but not events.
    if (event.kind == Kind::kPacket && std::exchange(event.value, 0) == 0) return;
    if ((event.kind == Kind::kReceive || event.kind == Kind::kDrop) && !End(send_events_[number], &event)) return;
    if (event.is_output() || event.kind == Kind::kFinding) {
      React(event.is_sent() ? trace_.messages[number].read : linker_.JustRead(event.node, event.time), &event);
    }
    if (event.is_output()) Parse(&event);
    if (event.is_sent()) send_events_[number] = sends_by_id_[event.message] = trace_.size();
    if (event.kind == Kind::kSend) Send(trace_.messages[number], &event);
    events_.push_back(std::move(event));
  }

  void Finish() { linker_.Finish(); }

 private:
  bool Absorb(const TraceEvent& decision) {
    if (decision.text == "operation") {
      operation_ = decision.value != 0 ? decision.key : "";
      return true;
    }
    if (!IsOfMessage({decision.text, "", 0, 0})) return false;
    const auto found = sends_by_id_.find(decision.message);
    // Later decisions are about a duplicate or a retransmission.
    if (found == sends_by_id_.end() || !events_[found->second].key.empty()) return true;
    events_[found->second].key = decision.key;
    if (decision.text == "delay") events_[found->second].value = decision.value;
    return true;
  }

  // Returns false if the message has no send event.
  bool End(EventId sent, TraceEvent* event) {
    if (sent == kNoEvent) return false;
    TraceEvent& send = events_[sent];
    event->send = sent;
    event->shape = send.shape;
    event->root = send.root;
    if (send.end == kNoEvent || events_[send.end].kind == TraceEvent::Kind::kDrop) send.end = trace_.size();
    if (event->kind == TraceEvent::Kind::kDrop) return true;
    deliveries_[event->node] = trace_.size();
    EventId& newest = newest_[{event->peer, event->node}];
    event->is_overtaken = send.kind == TraceEvent::Kind::kSend && sent < newest;
    newest = std::max(newest, sent);
    return true;
  }

  // If `read` is an empty packet, the trigger is the data that arrived just before it.
  void React(uint32_t read, TraceEvent* event) const {
    const EventId delivery = read == kNoMessageNumber ? kNoEvent : deliveries_[event->node];
    if (delivery == kNoEvent || event->time - events_[delivery].time > kReaction) return;
    event->trigger = delivery;
    // Servers answer packets with packets forever, so packets belong to no operation.
    if (event->kind != TraceEvent::Kind::kPacket) event->root = events_[delivery].root;
  }

  void Parse(TraceEvent* event) const {
    if (event->kind == TraceEvent::Kind::kPacket) {
      event->said.type = event->text;
    } else {
      event->said = event->is_sent() ? UtteranceOfBody(event->text) : UtteranceOfLine(event->text);
    }
    Key shape(event->said.type);
    if (event->is_sent()) shape.Add(static_cast<uint64_t>(trace_.endpoints[event->peer].role));
    for (const NamedValue& field : event->said.fields) {
      if (field.value.is_bool()) shape.Add(field.id + static_cast<uint64_t>(field.value.AsBool()));
    }
    event->shape = shape.hash();
  }

  void Send(const TraceMessage& message, TraceEvent* event) {
    const EventId id = trace_.size();
    if (trace_.IsClient(event->node)) {
      event->operation = std::exchange(operation_, "");
      event->root = event->operation.empty() ? kNoEvent : id;
      return;
    }
    if (message.is_response) event->request = send_events_[message.cause];
    if (event->request != kNoEvent) {
      event->root = events_[event->request].root;
      events_[event->request].answer = std::min(events_[event->request].answer, id);
      return;
    }
    const auto [same, is_new] = contents_.try_emplace({event->node, event->peer, event->said.content}, id);
    const EventId before = std::exchange(same->second, id);
    if (is_new || (event->root != kNoEvent && event->root != events_[before].root)) return;
    event->repeats = before;
    event->root = events_[before].root;
  }

  const Trace& trace_;
  std::vector<TraceEvent>& events_;
  Linker linker_;
  std::vector<EventId> deliveries_;   // the last one, by endpoint
  std::vector<EventId> send_events_;  // by message number
  std::string operation_;             // the key of an operation that is decided but not sent yet
  absl::flat_hash_map<uint64_t, EventId> sends_by_id_;
  absl::flat_hash_map<std::pair<uint32_t, uint32_t>, EventId> newest_;               // delivered send, by link
  absl::flat_hash_map<std::tuple<uint32_t, uint32_t, uint64_t>, EventId> contents_;  // by link and content
};

}  // namespace

Trace Linked(Trace recorded) {
  std::vector<TraceEvent> events = std::exchange(recorded.events, {});
  recorded.events.reserve(events.size());
  EventLinks links(&recorded);
  for (TraceEvent& event : events) links.Add(std::move(event));
  links.Finish();
  return recorded;
}

}  // namespace gyre
