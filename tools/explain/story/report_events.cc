#include "tools/explain/story/report_events.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/history/packet_text.h"
#include "tools/base/console.h"
#include "tools/explain/story/call_words.h"
#include "tools/explain/story/fault_moments.h"
#include "tools/explain/story/stack_words.h"
#include "tools/explain/words/outcome.h"
#include "tools/trace/delivery_order.h"
#include "tools/trace/traffic.h"
#include "tools/wire/exchange.h"

namespace gyre {
namespace {

constexpr size_t kOperationValueColumns = 55;  // if a message has the whole value
constexpr size_t kMinUnrelatedFaults = 4;
constexpr size_t kEventsForAllFaults = 40;  // a shorter timeline has room for more faults

std::string WholeText(std::string_view text) { return Shortened(EscapeForTerminal(text), kMaxWireText); }

void AddOperationEvents(const Operation& operation, size_t columns, const Evidence& evidence,
                        std::vector<ReportEvent>* events) {
  using Kind = ReportEvent::Kind;
  if (!operation.command.empty()) {
    events->push_back({operation.from.ns(), Kind::kInvoke, Concat(operation.node, " ", evidence.Does(operation))});
    const std::string end = Concat(operation.command, " exits with status ", operation.status);
    if (operation.end == OpType::kOk) events->push_back({operation.to.ns(), Kind::kCompletion, end});
    return;
  }
  events->push_back({operation.from.ns(), Kind::kInvoke, Concat(operation.Who(), " invokes:"),
                     Shortened(EscapeForTerminal(Concat(operation.f, " ", operation.asked->Dump())), columns)});
  if (operation.completion == History::kNone) return;
  const Op& op = evidence.history()[operation.completion];
  const Json& result = op.type == OpType::kOk || op.error.is_null() ? op.value : op.error;
  events->push_back({operation.to.ns(), Kind::kCompletion,
                     Concat(operation.Who(), " completes: ", OutcomeInWords(op.type)),
                     Shortened(EscapeForTerminal(result.Dump()), columns)});
}

std::string TagIfSlow(int64_t ns) {
  return ns < Milliseconds(500).ns() ? "" : Concat(" (", LengthInWords(Duration(ns)), ")");
}

double RelevanceOf(const TraceMessage& m, const Trace& trace) {
  if (m.is_packet) return m.size > 0 ? 1 : relevance::kRepeatsSummary;
  if (trace.IsClient(m.from) || trace.IsClient(m.to)) return relevance::kRepeatsSummary;
  return m.fate == Fate::kLost ? relevance::kDisturbed : relevance::kCarriesValue;
}

ReportEvent SpanEvent(const RequestTrace& request, const CallSpan& span, const Story& story, const Evidence& evidence) {
  const ServiceCall& call = evidence.calls().calls[span.call];
  std::vector<std::string> notes;
  if (span.fault.has_value()) notes.push_back(Concat("FAULT: ", InWords(evidence.faults()[*span.fault])));
  if (span.skipped != kNoEndpoint) notes.push_back(SkippedCallInWords(span, evidence));
  if (!span.fault.has_value() && !call.dropped.empty())
    notes.push_back(Concat("a packet was dropped: ", EscapeForTerminal(call.dropped)));
  if (span.depth == 0 && request.repeats > 0) {
    notes.push_back(Concat("repeated ", request.repeats == 1 ? "once" : Concat(request.repeats, " times"),
                           " with the same result"));
  }
  if (span.depth == 0 && request.left_out > 0) notes.push_back(Concat("without ", request.left_out, " of its calls"));
  ReportEvent event = CallEvent(span.call, evidence);
  event.note = absl::StrJoin(notes, "; ");
  event.depth = span.depth;
  event.is_blamed = std::ranges::find_first_of(call.packets, story.blamed) != call.packets.end();
  if (span.has_value || request.is_on_path)
    event.relevance = span.has_value ? relevance::kCarriesValue : relevance::kNearFault;
  if (span.has_value && !event.source.empty()) event.relevance = relevance::kCodeWithValue;
  if (span.fault.has_value()) event.tags += " (hit by a fault)";
  if (span.skipped != kNoEndpoint) event.tags += Concat(": ", SkippedCallInWords(span, evidence));
  if (span.fault.has_value()) event.relevance += relevance::kDisturbed;
  return event;
}

bool IsSameEvent(const ReportEvent& a, const ReportEvent& b) {
  return a.time == b.time && a.text == b.text && a.body == b.body;
}

// An event that is there for several reasons is more relevant.
void MergeEvents(const std::vector<ReportEvent>& more, std::vector<ReportEvent>* events) {
  for (const ReportEvent& event : more) {
    const auto same = std::ranges::find_if(*events, std::bind_front(IsSameEvent, event));
    if (same == events->end()) {
      events->push_back(event);
      continue;
    }
    same->novelty = std::max(same->novelty, event.novelty);
    same->relevance = std::max(same->relevance, event.relevance) + 1;
  }
}

// A client's request is already shown as its operation.
void AddRequestsOfReplies(const Story& story, const Evidence& evidence, std::vector<ReportEvent>* events) {
  const Trace& trace = *evidence.trace();
  for (size_t i = 0, count = events->size(); i < count; ++i) {
    const ReportEvent event = (*events)[i];
    for (size_t k = trace.FirstSent(event.time); k < trace.FirstSent(event.time + 1); ++k) {
      const TraceMessage& m = trace.messages[k];
      if (!m.is_response || m.is_packet || trace.IsClient(m.to) || event.kind != ReportEvent::Kind::kMessage) continue;
      const ReportEvent reply = MessageEvent(static_cast<uint32_t>(k), story, evidence);
      if (!IsSameEvent(reply, event)) continue;
      const ReportEvent request = MessageEvent(m.cause, story, evidence);
      (*events)[i].request = {request.time, request.body};
      if (std::ranges::none_of(*events, std::bind_front(IsSameEvent, request))) events->push_back(request);
    }
  }
}

// Numbers the connections between a client and a server, if some of their calls share one and others do not.
void NumberConnections(std::vector<ReportEvent>* events) {
  std::map<std::string, std::map<uint32_t, uint32_t>> numbers;
  std::set<std::string> shared;
  for (const ReportEvent& event : *events) {
    if (event.connection == 0) continue;
    std::map<uint32_t, uint32_t>& known = numbers[event.text];
    if (!known.try_emplace(event.connection, static_cast<uint32_t>(known.size() + 1)).second) shared.insert(event.text);
  }
  for (ReportEvent& event : *events) {
    const bool matters = event.connection != 0 && shared.contains(event.text) && numbers[event.text].size() > 1;
    event.connection = matters ? numbers[event.text][event.connection] : 0;
  }
}

// Adds the faults in `shown`, and those in force at an event. Of the others between the events, it adds the first few:
// a restart between a write and a read needs no event to do damage.
void AddFaultEvents(std::set<size_t> shown, const Story& story, const Evidence& evidence,
                    std::vector<ReportEvent>* events) {
  std::set<int64_t> times;
  for (const ReportEvent& event : *events) times.insert(event.time);
  if (times.empty()) return;
  size_t unrelated = 0;
  const size_t room = (kEventsForAllFaults - std::min(events->size(), kEventsForAllFaults)) / 2;
  const size_t max_unrelated = std::max(room, kMinUnrelatedFaults);
  for (size_t i = 0; i < evidence.faults().size(); ++i) {
    const FaultSpan& fault = evidence.faults()[i];
    const bool is_named = std::ranges::any_of(story.moments, [&](const Moment& moment) {
      return moment.kind == Moment::Kind::kFault && moment.time == fault.from;
    });
    if (is_named || ResultWithout(fault, story) == FaultNeed::kPasses) shown.insert(i);
    const auto next = times.lower_bound(fault.from.ns());
    const bool is_within = next != times.end() && fault.to.ns() >= *times.begin();
    if (!shown.contains(i) && (!is_within || (*next > fault.to.ns() && ++unrelated > max_unrelated))) continue;
    events->push_back({fault.from.ns(), ReportEvent::Kind::kFault, "fault begins:", InWords(fault)});
    if (fault.to.ns() <= *times.rbegin())
      events->push_back({fault.to.ns(), ReportEvent::Kind::kFault, "fault ends:", InWords(fault)});
  }
}

}  // namespace

ReportEvent MessageEvent(uint32_t number, const Story& story, const Evidence& evidence) {
  const Trace& trace = *evidence.trace();
  const TraceMessage& m = trace.messages[number];
  std::string body = evidence.BodyOf(number);
  if (PacketSummary packet; m.is_packet && ParseSummary(body, &packet)) {
    body = Concat(PortOf(trace, m), ": ", evidence.DecodedTextOf(number).value_or(PacketInWords(packet)));
  }
  std::vector<std::string> fates;
  if (m.fate == Fate::kLost || m.sent_again)
    fates.push_back(Concat("LOST: ", EscapeForTerminal(trace.reasons[m.lost])));
  if (m.fate == Fate::kTaken && (!m.sent_again || story.moments.empty() || m.ended <= story.moments.back().time.ns())) {
    fates.push_back(Concat("(arrives ", LengthInWords(Duration(m.ended - m.sent)), " later)"));
  }
  return {.time = m.sent,
          .text = Concat(trace.endpoints[m.from].name, " -> ", trace.endpoints[m.to].name),
          .body = WholeText(body),
          .fate = absl::StrJoin(fates, "  "),
          .is_blamed = std::binary_search(story.blamed.begin(), story.blamed.end(), number),
          .tags = m.fate == Fate::kLost ? " LOST" : TagIfSlow(m.ended - m.sent),
          .relevance = RelevanceOf(m, trace)};
}

ReportEvent LogEvent(uint32_t line, const Evidence& evidence) {
  const LogLine& logged = evidence.log()[line];
  return {.time = logged.time.ns(),
          .kind = ReportEvent::Kind::kLog,
          .text = Concat(evidence.config().nodes[logged.node].name, " logs:"),
          .body = WholeText(AsText(logged)),
          .relevance = logged.is_known ? relevance::kDisturbed : 1};
}

ReportEvent CallEvent(uint32_t number, const Evidence& evidence) {
  const ServiceCall& call = evidence.calls().calls[number];
  const std::vector<TraceEndpoint>& nodes = evidence.trace()->endpoints;
  const int64_t start = evidence.calls().StartOf(number);
  const std::string first = evidence.BodyOf(call.packets[0]);
  PacketSummary packet;
  const bool has_connection = call.protocol != "tcp" && ParseSummary(first, &packet);
  const auto request = std::ranges::find_if(call.packets, [&](uint32_t i) {
    return evidence.trace()->messages[i].from == call.from && evidence.trace()->messages[i].size > 0;
  });
  std::string source = evidence.ScriptLineOf(call);
  if (source.empty() && request != call.packets.end()) source = SourceOfPacket(*request, evidence);
  return {.time = start,
          .kind = ReportEvent::Kind::kCall,
          .text = Concat(nodes[call.from].name, " -> ", nodes[call.to].name),
          .body = RequestInWords(call),
          .fate = Concat("(", LengthInWords(Duration(call.ended - start)), ")"),
          .response = ResponseInWords(call),
          .tags = TagIfSlow(call.ended - start),
          .source = std::move(source),
          .connection = has_connection ? (packet.connection.incarnation << 24) + packet.connection.count : 0};
}

std::string DeliveryNote(const Trace& trace, uint32_t number, const ValueTrail& trail) {
  std::vector<std::string> notes;
  for (const auto& [verb, other] : {std::pair("arrives before", MessageOvertakenBy(trace, number)),
                                    std::pair("arrives after", MessageThatOvertook(trace, number))}) {
    if (other == kNoMessageNumber) continue;
    const TraceMessage& m = trace.messages[other];
    const std::string type = trace.types[m.type].empty() ? "message" : EscapeForTerminal(trace.types[m.type]);
    notes.push_back(Concat("REORDERED: ", verb, " the ", type, " sent at ", ReportTime(m.sent)));
  }
  if (const auto again = trail.second_deliveries.find(number); again != trail.second_deliveries.end()) {
    notes.push_back(Concat("DUPLICATED: arrives again at ", ReportTime(again->second)));
  }
  return absl::StrJoin(notes, "; ");
}

std::vector<ReportEvent> ReportEventsOf(const Story& story, const Evidence& evidence) {
  const ValueTrail trail = FollowValues(story, evidence);
  std::vector<ReportEvent> events;
  for (const uint32_t invoke : trail.operations) {
    const bool has_messages = !HasNode(evidence.config(), &NodeTraits::defines_operations) &&
                              std::count(story.operations.begin(), story.operations.end(), invoke) > 0;
    const size_t first = events.size();
    AddOperationEvents(evidence.OperationAt(invoke), has_messages ? kOperationValueColumns : kMaxWireText, evidence,
                       &events);
    for (size_t i = first; i < events.size(); ++i) {
      events[i].operation = invoke;
      const bool is_told = std::ranges::count(story.operations, invoke) > 0;
      events[i].relevance = is_told ? relevance::kRepeatsSummary : 1;
    }
  }
  for (const uint32_t number : trail.messages) {
    if (story.named_calls.contains(evidence.calls().CallOf(number))) continue;
    events.push_back(MessageEvent(number, story, evidence));
    events.back().note = DeliveryNote(*evidence.trace(), number, trail);
    if (events.back().note.empty()) continue;
    events.back().tags += trail.second_deliveries.contains(number) ? " DUPLICATED" : " REORDERED";
    events.back().relevance += 1;
  }
  std::set<size_t> faults;
  for (const RequestTrace& request : story.requests) {
    for (const CallSpan& span : request.spans) {
      events.push_back(SpanEvent(request, span, story, evidence));
      if (span.fault.has_value()) faults.insert(*span.fault);
    }
  }
  for (const uint32_t i : trail.lines) events.push_back(LogEvent(i, evidence));
  MergeEvents(story.named_events, &events);
  MergeEvents(story.context, &events);
  MergeEvents(story.experiments.extra, &events);
  if (evidence.trace() != nullptr) AddRequestsOfReplies(story, evidence, &events);
  AddFaultEvents(std::move(faults), story, evidence, &events);
  std::stable_sort(events.begin(), events.end(), [](const ReportEvent& a, const ReportEvent& b) {
    return std::pair(a.time, a.kind) < std::pair(b.time, b.kind);
  });
  NumberConnections(&events);
  return events;
}

Json ToJson(const ReportEvent& event) {
  return Json::ObjectOf({{"time", event.time},
                         {"kind", kReportEventKinds[static_cast<size_t>(event.kind)]},
                         {"text", event.text},
                         {"body", event.body},
                         {"fate", event.fate},
                         {"note", event.note},
                         {"response", event.response},
                         {"depth", uint64_t{event.depth}},
                         {"source", event.source},
                         {"connection", uint64_t{event.connection}},
                         {"only_failing", event.novelty > 0},
                         {"blamed", event.is_blamed}});
}

}  // namespace gyre
