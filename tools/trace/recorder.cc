#include "tools/trace/recorder.h"
#include "sim/base/colors.h"
#include "tools/trace/linker.h"

#include <algorithm>
#include <utility>

#include "tools/trace/log_line.h"

namespace gyre {
namespace {

constexpr size_t kMaxOpenLine = 4096;  // bytes

}  // namespace

void TraceRecorder::Decide(const Decision& decision) {
  Add({.kind = TraceEvent::Kind::kDecision,
       .time = Instant(decision.at),
       .message = message_,
       .text = decision.kind,
       .key = decision.key,
       .value = decision.value});
}

void TraceRecorder::Add(TraceEvent event) {
  if (trace_.events.size() == max_events_) {
    ++trace_.events_left_out;
  } else {
    trace_.events.push_back(std::move(event));
  }
}

void TraceRecorder::Record(const JournalRecord& record) {
  using Kind = TraceEvent::Kind;
  if (record.kind == JournalRecord::Kind::kEndpoint)
    trace_.SetEndpoint(record.node.value(), {std::string(record.text), record.role});
  RawEvent raw;
  if (!ToRawEvent(record, &raw)) return;
  if (raw.kind == Kind::kPhase && raw.text == "main") trace_.main_start = raw.time;
  if (raw.kind == Kind::kPhase || raw.kind == Kind::kHold) return;
  TraceEvent event{raw.kind, raw.time, raw.node, raw.peer, raw.message};
  if (raw.kind == Kind::kPacket) {
    event.text = std::move(raw.packet_type);
    event.value = raw.has_payload ? std::max<int64_t>(raw.size, 1) : 0;
  } else if (raw.kind == Kind::kFinding) {
    event.facts = record.facts;
  } else if (raw.kind != Kind::kStart) {
    event.text = raw.text;
  }
  Add(std::move(event));
}

void TraceRecorder::Log(size_t node, Instant time, std::string_view bytes) {
  if (open_lines_.size() <= node) open_lines_.resize(node + 1);
  std::string& line = open_lines_[node];
  for (const char c : bytes) {
    if (c != '\n' && line.size() < kMaxOpenLine) line.push_back(c);
    if (c != '\n' || line.empty()) continue;
    Add({.kind = TraceEvent::Kind::kLog,
         .time = time,
         .node = static_cast<uint32_t>(node),
         .text = LogLineInWords(WithoutColors(line))});
    line.clear();
  }
}

Json ToJson(const Trace& trace) {
  Json::Array endpoints;
  for (const TraceEndpoint& endpoint : trace.endpoints) {
    endpoints.emplace_back(Json::Array{endpoint.name, static_cast<int>(endpoint.role)});
  }
  Json::Array events;
  for (const TraceEvent& event : trace.events) {
    events.emplace_back(Json::Array{static_cast<int>(event.kind), event.time.ns(), uint64_t{event.node},
                                    uint64_t{event.peer}, event.message, event.text, event.key, event.value,
                                    event.facts});
  }
  Json::Array json{trace.main_start.ns(), trace.events_left_out, std::move(endpoints)};
  json.emplace_back(std::move(events));
  return json;
}

Trace TraceFromJson(const Json& json) {
  const Json::Array& parts = json.AsArray();
  Trace trace;
  trace.main_start = Instant(parts[0].AsInt());
  trace.events_left_out = parts[1].AsUint();
  for (const Json& endpoint : parts[2].AsArray()) {
    const Json::Array& of = endpoint.AsArray();
    trace.endpoints.push_back({of[0].AsString(), static_cast<NodeRole>(of[1].AsInt())});
  }
  for (const Json& event : parts[3].AsArray()) {
    const Json::Array& of = event.AsArray();
    trace.events.push_back({static_cast<TraceEvent::Kind>(of[0].AsInt()), Instant(of[1].AsInt()),
                            static_cast<uint32_t>(of[2].AsUint()), static_cast<uint32_t>(of[3].AsUint()),
                            of[4].AsUint(), of[5].AsString(), of[6].AsString(), of[7].AsInt(), of[8].AsString()});
  }
  return trace;
}

}  // namespace gyre
