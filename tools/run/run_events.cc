#include "tools/run/run_events.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "checkers/serial/trial.h"
#include "checkers/user_call.h"
#include "checkers/witness.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/plain_words.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/run/run.h"
#include "tools/run/run_files.h"
#include "tools/secrets/masking.h"
#include "tools/trace/log_line.h"
#include "tools/trace/node_log.h"
#include "tools/trace/reassembly.h"
#include "tools/trace/record_reader.h"
#include "tools/wire/exchange.h"
#include "workloads/program_check.h"

namespace gyre {
namespace {

constexpr size_t kBytesOfEventHead = 50;  // its index, kind and time
constexpr size_t kWordsOfLogShape = 4;
constexpr size_t kMaxNamedGaps = 4;

std::string_view NameOfKind(RunEvent::Kind kind) { return kRunEventKinds[static_cast<size_t>(kind)]; }

std::string ShapeOf(RunEvent::Kind kind, std::string_view words) {
  return Concat(NameOfKind(kind), words.empty() ? "" : " ", words);
}

// The members of an object, each after a comma.
std::string MembersOf(const Json& object) {
  const std::string text = object.Dump();
  return Concat(",", std::string_view(text).substr(1, text.size() - 2));
}

Json SecondsOrNull(int64_t ns) { return ns == ServiceCall::kNever ? Json() : Json(static_cast<double>(ns) / 1e9); }

// The verb, and of HTTP also the first part of the path. The rest has keys and ids.
std::string WordsOfRequest(const ServiceCall& call) {
  std::string words = PlainWordsOf(call.request, 1);
  const size_t path = call.request.find(" /");
  if (!call.protocol.starts_with("http") || path == std::string::npos) return words;
  const std::string part = call.request.substr(path + 2, call.request.find_first_of("/? ", path + 2) - path - 2);
  return std::ranges::any_of(part, absl::ascii_isdigit) ? words : Concat(words, " /", part);
}

// Removes the first lines of an HTTP message's text, and returns them as an object with names in lower case.
// The values of a repeated header are joined, as in RFC 9110.
Json TakeHeaders(int64_t lines, std::string* text) {
  Json headers = Json::Object();
  size_t begin = 0;
  for (; lines > 0 && begin < text->size(); --lines) {
    const std::string line = text->substr(begin, text->find('\n', begin) - begin);
    const size_t colon = line.find(": ");
    begin += line.size() + 1;
    if (colon == std::string::npos) continue;
    const std::string name = absl::AsciiStrToLower(line.substr(0, colon));
    const Json* const earlier = headers.Find(name);
    headers.Set(name, Concat(earlier == nullptr ? "" : earlier->AsString() + ", ", line.substr(colon + 2)));
  }
  text->erase(0, begin);
  return headers;
}

}  // namespace

void AppendEvent(const RunEvent& event, size_t index, std::string_view fields, std::string* text) {
  constexpr int64_t kNsPerSecond = 1'000'000'000;
  absl::StrAppend(text, R"({"index":)", index, R"(,"kind":")", ToAbsl(NameOfKind(event.kind)), R"(","time":)",
                  event.time.ns() / kNsPerSecond, ".", absl::Dec(event.time.ns() % kNsPerSecond, absl::kZeroPad9),
                  ToAbsl(fields), "}");
}

// A properties program gets all of gyre's environment.
EventRecorder::EventRecorder(const RunConfig* config, std::vector<EventScope> scopes)
    : config_(*config), scopes_(std::move(scopes)) {
  for (const EventScope& scope : scopes_) kinds_ |= scope.kinds;
  for (const Secret& secret : CallersSecrets()) masker_.AddSecret(secret.value);
}

// The messages of gyre's own clients only repeat the operations.
bool EventRecorder::IsNode(uint32_t endpoint) const {
  return !trace_.IsClient(endpoint) || !IsClientName(trace_.endpoints[endpoint].name);
}

std::string EventRecorder::NameField(std::string_view field, uint32_t endpoint) const {
  std::string text = Concat(",\"", field, "\":");
  AppendJsonString(trace_.endpoints[endpoint].name, text);
  return text;
}

void EventRecorder::Add(RunEvent event, std::vector<RunEvent>* events) {
  if (std::ranges::none_of(scopes_, [&](const EventScope& scope) { return IsIn(scope, event); })) return;
  bytes_ += kBytesOfEventHead + event.fields.size();
  if (bytes_ <= kMaxEventBytes) events->push_back(std::move(event));
}

void EventRecorder::Record(const JournalRecord& record) {
  using enum RunEventKind;
  if (bytes_ > kMaxEventBytes) return;
  trace_.end = std::max(trace_.end, record.time.ns());
  if (record.kind == JournalRecord::Kind::kEndpoint)
    return trace_.SetEndpoint(record.node.value(), {std::string(record.text), record.role});
  RawEvent event;
  if (!ToRawEvent(record, &event)) return;
  if (const uint32_t number = linker_.Add(event); number != kNoMessageNumber) {
    texts_.resize(trace_.messages.size());
    if (!trace_.messages[number].is_packet) return RecordMessage(event, number);
    if (event.kind != TraceEvent::Kind::kPacket || !Has(kinds_, kRequest)) return;
    texts_[number] = record.text;
    payloads_.Record(record);
  } else if (event.kind == TraceEvent::Kind::kFault) {
    const Json fault = ParseJson(event.text).value_or(Json());
    Add({kFault, event.time, MembersOf(Json::ObjectOf({{"node", Json()}, {"body", fault}})),
         ShapeOf(kFault, fault.StringField("f"))},
        &of_journal_);
  } else if (event.kind == TraceEvent::Kind::kStart && event.node < trace_.endpoints.size()) {
    Add({kStart, event.time, NameField("node", event.node), ShapeOf(kStart, ""), {event.node}}, &of_journal_);
  } else if (event.kind == TraceEvent::Kind::kDeath && event.node < trace_.endpoints.size()) {
    const std::string fields = NameField("node", event.node) + MembersOf(Json::ObjectOf({{"text", event.text}}));
    Add({kExit, event.time, fields, ShapeOf(kExit, ""), {event.node}}, &of_journal_);
  }
}

void EventRecorder::RecordMessage(const RawEvent& event, uint32_t number) {
  using enum RunEventKind;
  const TraceMessage& message = trace_.messages[number];
  if (!IsNode(message.from) || !IsNode(message.to)) return;
  const RunEvent::Kind kind = event.kind == TraceEvent::Kind::kSend      ? kSend
                              : event.kind == TraceEvent::Kind::kReceive ? kReceive
                                                                         : kDrop;
  if (kind == kSend && (Has(kinds_, kReceive) || Has(kinds_, kDrop))) texts_[number] = event.text;
  if (!Has(kinds_, kind)) return;
  std::string fields = Concat(NameField("node", event.node), NameField("from", message.from),
                              NameField("to", message.to), ",\"id\":", number, ",\"body\":");
  fields += kind == kSend ? event.text : texts_[number];
  // In valid JSON these are white space. A library may take the first for the end of the line.
  std::ranges::replace_if(fields, [](char c) { return c == '\r' || c == '\t'; }, ' ');
  if (kind == kDrop) fields += MembersOf(Json::ObjectOf({{"reason", event.text}}));
  Add({kind, event.time, std::move(fields), ShapeOf(kind, trace_.types[message.type]), {message.to, message.from}},
      &of_journal_);
}

void EventRecorder::Log(const std::string& node, Instant time, std::string_view bytes) {
  if (!Has(kinds_, RunEvent::Kind::kLog) || bytes_ > kMaxEventBytes) return;
  // A stored run has only this much of a log.
  if (std::exchange(log_bytes_[node], log_bytes_[node] + bytes.size()) >= kMostLog) return;
  std::vector<LoggedLine>& lines = logs_[node];
  while (!bytes.empty()) {
    if (lines.empty() || lines.back().text.ends_with('\n')) lines.push_back({time, ""});
    const size_t size = std::min(bytes.find('\n'), bytes.size() - 1) + 1;
    lines.back().text += bytes.substr(0, size);
    bytes.remove_prefix(size);
    bytes_ += size;
  }
}

void EventRecorder::AddLines(std::vector<RunEvent>* events) {
  for (auto& [node, lines] : logs_) {
    const auto fields_of = [&node = node](const std::string& text) {
      return MembersOf(Json::ObjectOf({{"node", node}, {"text", text}}));
    };
    for (LoggedLine& line : lines) {
      bytes_ -= line.text.size();  // Add counts the line again
      std::string text(absl::StripTrailingAsciiWhitespace(WithoutColors(std::exchange(line.text, ""))));
      if (text.empty()) continue;
      RunEvent event = {RunEvent::Kind::kLog, line.time, fields_of(text)};
      event.place = {trace_.EndpointOf(node)};
      const bool has_known_value = masker_.Mask(&text, MaskStyle::kSameLength);
      if (MaskCredentials(&text) || has_known_value) event.masked_fields = fields_of(text);
      event.shape = ShapeOf(RunEvent::Kind::kLog, PlainWordsOf(LogLineInWords(text), kWordsOfLogShape));
      Add(std::move(event), events);
    }
  }
}

std::string EventRecorder::FieldsOfRequest(const ServiceCall& call) {
  PacketSummary packet;
  ParseSummary(texts_[call.packets[0]], &packet);
  const uint64_t connection = connections_.try_emplace(packet.connection, connections_.size()).first->second;
  Json stored = ToJson(call, trace_);
  Json fields = Json::ObjectOf({{"node", *stored.Find("from")}, {"id", uint64_t{call.packets[0]}}});
  for (const char* name : {"from", "to", "port", "protocol", "request", "response", "outcome"})
    fields.Set(name, stored.Take(name));
  for (auto [side, text, lines] : {std::tuple("request", call.request_body, call.request_headers),
                                   std::tuple("response", call.response_body, call.response_headers)}) {
    fields.Set(Concat(side, "_headers"), TakeHeaders(lines, &text));
    fields.Set(Concat(side, "_body"), std::move(text));
  }
  fields.Set("connection", connection);
  fields.Set("received", SecondsOrNull(call.received));
  fields.Set("end", SecondsOrNull(call.ended));
  return Concat(MembersOf(fields), R"(,"parameters":[)", call.parameters, R"(],"rows":[)", call.rows, "]");
}

void EventRecorder::AddRequest(const ServiceCall& masked, const ServiceCall& plain, std::vector<RunEvent>* events) {
  // A message that the server pushes goes to the client.
  PacketSummary packet;
  ParseSummary(texts_[plain.packets[0]], &packet);
  const uint32_t client = packet.connection.initiator;
  const uint32_t server = plain.from == client ? plain.to : plain.from;
  ports_[server].insert(plain.port);
  Add({.kind = RunEvent::Kind::kRequest,
       .time = Instant(plain.sent),
       .fields = FieldsOfRequest(plain),
       .shape = masked.is_opaque() ? "" : ShapeOf(RunEvent::Kind::kRequest, WordsOfRequest(masked)),
       .place = {server, client, plain.port},
       .masked_fields = masked.has_credentials ? FieldsOfRequest(masked) : "",
       .end = Instant(plain.outcome <= ServiceCall::Outcome::kError ? plain.ended : 0)},
      events);
}

void EventRecorder::AddOperations(const History& history, std::vector<RunEvent>* events) {
  if (!Has(kinds_, RunEvent::Kind::kOperation)) return;
  const CheckOptions options = CheckOptionsOf(config_);
  for (const UserCall& call : UserCallsIn(history)) {
    const Op& invoked = history[call.invoke];
    if (IsTrialMarker(invoked.f.text())) continue;
    const Json op = EntryForCheck(history, call, options);
    Add({.kind = RunEvent::Kind::kOperation,
         .time = invoked.time,
         .fields = MembersOf(Json::ObjectOf({{"node", *op.Find("node")}, {"op", op}})),
         .shape = ShapeOf(RunEvent::Kind::kOperation, invoked.f.text()),
         .invocation = call.invoke},
        events);
  }
}

absl::StatusOr<std::vector<RunEvent>> EventRecorder::Merge(const std::vector<ServiceCall>& masked,
                                                           const std::vector<ServiceCall>& plain,
                                                           const History& history) {
  std::vector<RunEvent> others;
  if (bytes_ <= kMaxEventBytes) {
    AddOperations(history, &others);
    AddLines(&others);
    // The lists differ in length only if a connection has reached the decoders' limit on text.
    const std::vector<ServiceCall>& shown = plain.size() == masked.size() ? plain : masked;
    for (size_t i = 0; i < masked.size(); ++i) AddRequest(masked[i], shown[i], &others);
  }
  if (bytes_ > kMaxEventBytes) {
    return absl::ResourceExhaustedError(Concat("the events exceed ", kMaxEventBytes >> 20,
                                               " MiB, so check_events did not run. Name fewer event_kinds or "
                                               "event_services, or lower --time-limit or --longest-outage"));
  }
  std::ranges::stable_sort(others, {}, &RunEvent::time);
  std::vector<RunEvent> events;
  events.reserve(others.size() + of_journal_.size());
  auto next = others.begin();
  for (RunEvent& event : of_journal_) {
    // Within one instant, a node first reads, then logs, and then sends or exits.
    const bool is_output = event.kind == RunEvent::Kind::kSend || event.kind == RunEvent::Kind::kExit;
    while (next != others.end() && (next->time < event.time || (is_output && next->time == event.time)))
      events.push_back(std::move(*next++));
    events.push_back(std::move(event));
  }
  std::move(next, others.end(), std::back_inserter(events));
  return events;
}

absl::StatusOr<std::vector<RunEvent>> EventRecorder::Finish(const History& history) {
  if (!Has(kinds_, RunEvent::Kind::kRequest)) return Merge({}, {}, history);
  const auto summary_of = [&](uint32_t number) { return std::string_view(texts_[number]); };
  const UncutDecoding uncut;
  auto [masked, gaps] = DecodeTraffic(trace_, payloads_, summary_of);
  gaps_ = std::move(gaps);
  MaskCalls(config_.secrets, &masker_, &masked);
  if (std::ranges::none_of(masked, &ServiceCall::has_credentials)) return Merge(masked, masked, history);
  // A mask would make two fencing tokens equal.
  const UnmaskedDecoding unmasked;
  DecodedTraffic plain = DecodeTraffic(trace_, payloads_, summary_of);
  gaps_->merge(plain.gaps);
  return Merge(masked, plain.calls, history);
}

std::string EventRecorder::WhyIncomplete(const EventScope& scope) const {
  if (std::string missing = scope.MissingNode(trace_); !missing.empty()) return missing;
  for (const EventScope::Service& service : scope.services) {
    const auto ports = ports_.find(trace_.EndpointOf(service.name));
    const auto is_listed = [&](int64_t port) {
      return std::ranges::any_of(scope.services, [&](const EventScope::Service& each) {
        return each.name == service.name && (each.port == 0 || each.port == port);
      });
    };
    if (ports == ports_.end() || std::ranges::any_of(ports->second, is_listed)) continue;
    return Concat("event_services has ", service.name, ":", service.port, ", but its requests went to port ",
                  absl::StrJoin(ports->second, " and "));
  }
  for (const auto& [node, bytes] : log_bytes_) {
    if (bytes >= kMostLog && scope.Contains(RunEvent::Kind::kLog, {trace_.EndpointOf(node)}, trace_))
      return Concat("check_events got only the first ", kMostLog >> 20, " MiB of the log of ", node, ". Log less");
  }
  if (!gaps_.ok()) return Has(scope.kinds, RunEvent::Kind::kRequest) ? std::string(gaps_.status().message()) : "";
  std::vector<std::string> links;
  GapWords first = {};
  // The gaps that hide most come first.
  for (auto gap = gaps_->rbegin(); gap != gaps_->rend() && links.size() <= kMaxNamedGaps; ++gap) {
    if (!scope.Contains(RunEvent::Kind::kRequest, {gap->server, gap->client, gap->port}, trace_)) continue;
    if (links.empty()) first = WordsOfGap(gap->reason);
    const std::string link =
        Concat(trace_.endpoints[gap->client].name, "->", trace_.endpoints[gap->server].name, ":", gap->port);
    if (std::ranges::count(links, link) == 0) links.push_back(link);
  }
  if (links.empty()) return "";
  if (links.size() > kMaxNamedGaps) links.back() = "and more";
  return Concat("check_events did not see all requests of ", links[0], ", because ", first.cause, ". ", first.remedy,
                first.remedy[0] == '\0' ? "List" : ", or list",
                " only the services that the property is about in event_services",
                links.size() > 1 ? ". Also incomplete: " : "", absl::StrJoin(links.begin() + 1, links.end(), ", "));
}

absl::StatusOr<std::vector<RunEvent>> EventRecorder::ReadStored(const std::string& directory, const History& history) {
  absl::StatusOr<RecordReader> reader = RecordReader::Open(Concat(directory, "/", kJournalFile));
  if (!reader.ok()) return reader.status();
  for (JournalRecord record;;) {
    const absl::StatusOr<bool> more = reader->Next(&record);
    if (!more.ok()) return more.status();
    if (!*more) break;
    Record(record);
  }
  for (const std::string& node : NodeNames(config_.nodes)) {
    ReplayNodeLog(Concat(directory, "/", kNodeLogs, "/", node),
                  [&](Instant time, std::string_view bytes) { Log(node, time, bytes); });
  }
  if (!Has(kinds_, RunEvent::Kind::kRequest) || !trace_.has_packets) return Merge({}, {}, history);
  const std::string path = Concat(directory, "/", kRequestsFile);
  const std::string replay = Concat(ProgramName(), " replay ", ShellWord(directory), " --store store");
  if (!Exists(path))
    return absl::NotFoundError(Concat("the run has no decoded requests; store a copy that has them: ", replay));
  if (const std::string gaps = Concat(directory, "/", kGapsFile); Exists(gaps)) {
    gaps_ = ReadTrafficGaps(gaps, trace_);
    if (!gaps_.ok()) return gaps_.status();
  } else {
    gaps_ = absl::NotFoundError(Concat("the run does not say whether all requests were decoded; run ", replay));
  }
  absl::StatusOr<std::vector<ServiceCall>> calls = ReadServiceCalls(path, trace_);
  if (!calls.ok()) return calls.status();
  masked_requests_ = static_cast<size_t>(std::ranges::count_if(*calls, &ServiceCall::has_credentials));
  return Merge(*calls, *calls, history);
}

}  // namespace gyre
