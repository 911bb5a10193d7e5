// Links the events of a trace. Decisions about messages and operations become members of their messages.
#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "sim/base/rng.h"
#include "tools/search/cause/trace.h"

namespace gyre {
namespace {

class Linker {
 public:
  explicit Linker(Trace* trace) : trace_(*trace), events_(trace->events), readers_(trace->names.size()) {}

  void Add(TraceEvent event) {
    using Kind = TraceEvent::Kind;
    if (event.kind == Kind::kDecision && Absorb(event)) return;
    if ((event.kind == Kind::kReceive || event.kind == Kind::kDrop) && !End(&event)) return;
    if (event.is_output() || event.kind == Kind::kFinding) React(&event);
    if (event.is_output()) Read(&event);
    if (event.is_sent()) sends_[event.message] = trace_.size();
    if (event.kind == Kind::kSend) Send(&event);
    events_.push_back(std::move(event));
  }

 private:
  struct Reader {
    EventId last = kNoEvent;  // delivery
    Instant reacted = Instant::Max();
  };

  bool Absorb(const TraceEvent& decision) {
    if (decision.text == "operation") {
      operation_ = decision.value != 0 ? decision.key : "";
      return true;
    }
    if (!IsOfMessage({decision.text, "", 0, 0})) return false;
    const auto found = sends_.find(decision.message);
    // Later decisions are about a copy, or about a packet that is sent again.
    if (found == sends_.end() || !events_[found->second].key.empty()) return true;
    events_[found->second].key = decision.key;
    if (decision.text == "delay") events_[found->second].value = decision.value;
    return true;
  }

  // False for a packet that no program sent.
  bool End(TraceEvent* event) {
    const auto found = sends_.find(event->message);
    if (found == sends_.end()) return false;
    TraceEvent& send = events_[found->second];
    event->send = found->second;
    event->shape = send.shape;
    event->root = send.root;
    if (send.end == kNoEvent || events_[send.end].kind == TraceEvent::Kind::kDrop) send.end = trace_.size();
    if (event->kind == TraceEvent::Kind::kDrop) return true;
    readers_[event->node] = {trace_.size(), Instant::Max()};
    EventId& newest = newest_[{event->peer, event->node}];
    event->is_overtaken = send.kind == TraceEvent::Kind::kSend && event->send < newest;
    newest = std::max(newest, event->send);
    return true;
  }

  void React(TraceEvent* event) {
    if (event->node >= readers_.size()) return;
    has_packets_ = has_packets_ || event->kind == TraceEvent::Kind::kPacket;
    Reader& reader = readers_[event->node];
    if (reader.last == kNoEvent || event->time - events_[reader.last].time > kReaction) return;
    // A real server needs several steps for one packet. Other nodes react in one, so their next step is a timer's.
    if (!has_packets_ && event->time > reader.reacted) return;
    reader.reacted = event->time;
    event->trigger = reader.last;
    // Servers answer packets with packets for ever, so these belong to no operation.
    if (event->kind != TraceEvent::Kind::kPacket) event->root = events_[reader.last].root;
  }

  void Read(TraceEvent* event) const {
    if (event->kind == TraceEvent::Kind::kPacket) {
      event->said.type = event->text;
    } else {
      event->said = event->is_sent() ? UtteranceOfBody(event->text) : UtteranceOfLine(event->text);
    }
    Key shape(event->said.type);
    if (event->is_sent()) shape.Add(static_cast<uint64_t>(trace_.roles[event->peer]));
    for (const NamedValue& field : event->said.fields) {
      if (field.value.is_bool()) shape.Add(field.id + static_cast<uint64_t>(field.value.AsBool()));
    }
    event->shape = shape.hash();
  }

  void Send(TraceEvent* event) {
    const EventId id = trace_.size();
    const Utterance& said = event->said;
    if (said.msg_id >= 0) requests_[{event->node, event->peer, said.msg_id}] = id;
    if (trace_.IsClient(event->node)) {
      event->operation = std::exchange(operation_, "");
      event->trigger = kNoEvent;
      event->root = event->operation.empty() ? kNoEvent : id;
      return;
    }
    const auto asked = requests_.find({event->peer, event->node, said.in_reply_to});
    if (asked != requests_.end()) {
      event->request = asked->second;
      event->root = events_[asked->second].root;
    } else if (event->trigger != kNoEvent && events_[event->trigger].peer == event->peer &&
               events_[events_[event->trigger].send].request == kNoEvent) {
      event->request = events_[event->trigger].send;
    }
    if (event->request != kNoEvent) {
      events_[event->request].answer = std::min(events_[event->request].answer, id);
      return;
    }
    const auto [same, is_new] = contents_.try_emplace({event->node, event->peer, said.content}, id);
    const EventId before = std::exchange(same->second, id);
    if (is_new || (event->root != kNoEvent && event->root != events_[before].root)) return;
    event->repeats = before;
    event->root = events_[before].root;
  }

  const Trace& trace_;
  std::vector<TraceEvent>& events_;
  std::vector<Reader> readers_;  // by endpoint
  std::string operation_;        // decided on, and not yet sent
  bool has_packets_ = false;
  absl::flat_hash_map<uint64_t, EventId> sends_;                                     // by message
  absl::flat_hash_map<std::pair<uint32_t, uint32_t>, EventId> newest_;               // send delivered, by link
  absl::flat_hash_map<std::tuple<uint32_t, uint32_t, int64_t>, EventId> requests_;   // by link and msg_id
  absl::flat_hash_map<std::tuple<uint32_t, uint32_t, uint64_t>, EventId> contents_;  // by link and content
};

}  // namespace

Trace Linked(Trace trace) {
  std::vector<TraceEvent> recorded = std::exchange(trace.events, {});
  trace.events.reserve(recorded.size());
  Linker linker(&trace);
  for (TraceEvent& event : recorded) linker.Add(std::move(event));
  return trace;
}

}  // namespace gyre
