#include "tools/search/cause/trace.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "sim/history/packet_text.h"
#include "tools/explain/words/log_line.h"

namespace gyre {
namespace {

constexpr size_t kMostOpenLine = 4096;  // bytes

}  // namespace

EventId Trace::RequestOf(const std::string& operation) const {
  for (EventId id = 0; id < size(); ++id) {
    if (events[id].operation == operation) return id;
  }
  return kNoEvent;
}

uint32_t Trace::EndpointOf(const std::string& name) const {
  return static_cast<uint32_t>(std::find(names.begin(), names.end(), name) - names.begin());
}

void TraceRecorder::Listen(RunSurroundings* surroundings) {
  surroundings->recorded = [this](const JournalRecord& record) { Record(record); };
  surroundings->logged = [this](size_t node, Instant time, std::string_view bytes) { Log(node, time, bytes); };
  surroundings->sent = [this](const Message& message, const Roster&) { message_ = message.id.value(); };
  surroundings->decided = [this](const Decision& decision) {
    Add({.kind = TraceEvent::Kind::kDecision,
         .time = Instant(decision.at),
         .message = message_,
         .text = decision.kind,
         .key = decision.key,
         .value = decision.value});
  };
}

void TraceRecorder::Add(TraceEvent event) {
  if (trace_.events.size() == most_events_) trace_.is_whole = false;
  if (trace_.is_whole) trace_.events.push_back(std::move(event));
}

void TraceRecorder::Record(const JournalRecord& record) {
  using From = JournalRecord::Kind;
  using To = TraceEvent::Kind;
  const auto add = [&](To kind, std::string_view text) {
    Add({kind, record.time, record.node.value(), record.peer.value(), record.message.value(), std::string(text)});
  };
  switch (record.kind) {
    case From::kEndpoint:
      trace_.names.emplace_back(record.text);
      trace_.roles.push_back(record.role);
      return;
    case From::kPhase:
      if (record.text == "main") trace_.main_start = record.time;
      return;
    case From::kPacket:
      if (PacketSummary packet; ParseSummary(record.text, &packet) && packet.size > 0 &&
                                (packet.kind == Packet::Kind::kData || packet.kind == Packet::Kind::kDatagram)) {
        add(To::kPacket, PacketType(packet, record.node.value()));
      }
      return;
    case From::kSend:
      return add(To::kSend, record.text);
    case From::kReceive:
      return add(To::kReceive, "");
    case From::kDrop:
      return add(To::kDrop, record.text);
    case From::kStart:
      return add(To::kStart, "");
    case From::kDeath:
      return add(To::kDeath, record.text);
    case From::kFinding:
      return add(To::kFinding, record.facts);
    case From::kFault:
      return add(To::kFault, record.text);
    case From::kHold:
      return;
  }
}

void TraceRecorder::Log(size_t node, Instant time, std::string_view bytes) {
  if (open_lines_.size() <= node) open_lines_.resize(node + 1);
  std::string& line = open_lines_[node];
  for (const char c : bytes) {
    if (c != '\n' && line.size() < kMostOpenLine) line.push_back(c);
    if (c != '\n' || line.empty()) continue;
    Add({.kind = TraceEvent::Kind::kLog,
         .time = time,
         .node = static_cast<uint32_t>(node),
         .text = LogLineInWords(line)});
    line.clear();
  }
}

Json ToJson(const Trace& trace) {
  Json::Array endpoints;
  for (size_t i = 0; i < trace.names.size(); ++i) {
    endpoints.emplace_back(Json::Array{trace.names[i], static_cast<int>(trace.roles[i])});
  }
  Json::Array events;
  for (const TraceEvent& event : trace.events) {
    events.emplace_back(Json::Array{static_cast<int>(event.kind), event.time.ns(), uint64_t{event.node},
                                    uint64_t{event.peer}, event.message, event.text, event.key, event.value});
  }
  Json::Array json{trace.main_start.ns(), trace.is_whole, std::move(endpoints)};
  json.emplace_back(std::move(events));
  return json;
}

Trace TraceFromJson(const Json& json) {
  const Json::Array& parts = json.AsArray();
  Trace trace;
  trace.main_start = Instant(parts[0].AsInt());
  trace.is_whole = parts[1].AsBool();
  for (const Json& endpoint : parts[2].AsArray()) {
    trace.names.push_back(endpoint.AsArray()[0].AsString());
    trace.roles.push_back(static_cast<NodeRole>(endpoint.AsArray()[1].AsInt()));
  }
  for (const Json& event : parts[3].AsArray()) {
    const Json::Array& of = event.AsArray();
    trace.events.push_back({static_cast<TraceEvent::Kind>(of[0].AsInt()), Instant(of[1].AsInt()),
                            static_cast<uint32_t>(of[2].AsUint()), static_cast<uint32_t>(of[3].AsUint()),
                            of[4].AsUint(), of[5].AsString(), of[6].AsString(), of[7].AsInt()});
  }
  return trace;
}

}  // namespace gyre
