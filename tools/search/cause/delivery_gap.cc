#include "tools/search/cause/delivery_gap.h"
#include "tools/run/first_problem.h"
#include "tools/run/run.h"
#include "tools/trace/operation.h"

#include <algorithm>
#include <map>

namespace gyre {
namespace {

// Whether `element` is anywhere in the JSON, other than in request IDs. `text` is its form as a field name or inside a
// string.
bool Contains(const Json& json, const Json& element, const std::string& text) {
  if (json == element) return true;
  if (json.is_string()) return json.AsString().contains(text);
  if (json.is_array()) {
    const Json::Array& parts = json.AsArray();
    return std::any_of(parts.begin(), parts.end(), [&](const Json& part) { return Contains(part, element, text); });
  }
  if (!json.is_object()) return false;
  const Json::Object& members = json.AsObject();
  return std::any_of(members.begin(), members.end(), [&](const auto& member) {
    if (member.first == "msg_id" || member.first == "in_reply_to") return false;
    return member.first.contains(text) || Contains(member.second, element, text);
  });
}

bool Carries(std::string_view body, const Json& element, const std::string& text) {
  if (body.find(text) == std::string_view::npos) return false;  // avoids parsing most bodies
  const absl::StatusOr<Json> json = ParseJson(body);
  return json.ok() && Contains(*json, element, text);
}

// The node that answered the read which missed the element.
std::string WhoMissedIt(const Json& witness, const RunConfig& config, const History& history) {
  const Json::Array& read = witness.ArrayField("missed-by");
  if (read.empty()) return "";
  return OperationAt(history, static_cast<size_t>(read[0].AsInt()), CheckOptionsOf(config)).node;
}

std::optional<DeliveryGap> WhyLost(const Json& witness, const RunConfig& config, const History& history,
                                   const Trace& trace) {
  const Json* element = witness.Find("element");
  if (element == nullptr || trace.has_packets) return std::nullopt;  // packet contents are opaque
  const std::string text = element->Dump();
  const uint32_t reader = trace.EndpointOf(WhoMissedIt(witness, config, history));
  const auto rank = [&](const TraceMessage& m) { return std::pair(m.to != reader, m.end_position); };
  DeliveryGap::Kind otherwise = DeliveryGap::Kind::kNoGossip;
  bool was_sent = false;
  const TraceMessage* lost = nullptr;
  BodyReader bodies(trace);
  for (size_t i = 0; i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (!trace.IsServer(m.from) || trace.IsClient(m.to)) continue;
    otherwise = DeliveryGap::Kind::kNeverSent;
    if (!Carries(bodies.Read(i).value_or(""), *element, text)) continue;
    // Then it was not the network that kept the element from that node.
    if (m.fate == Fate::kTaken && m.to == reader) return std::nullopt;
    was_sent = true;
    if (m.fate == Fate::kLost && (lost == nullptr || rank(m) < rank(*lost))) lost = &m;
  }
  if (lost != nullptr) {
    return DeliveryGap{DeliveryGap::Kind::kLost, trace.endpoints[lost->from].name, trace.endpoints[lost->to].name,
                       Instant(lost->ended), trace.reasons[lost->lost]};
  }
  if (was_sent || ServerNames(config.nodes).size() == 1) return std::nullopt;
  return DeliveryGap{otherwise};
}

// Whether nodes were silent after the setup, in which they answer init.
bool WereSilent(const Trace& trace) {
  const auto begun = std::find_if(trace.events.begin(), trace.events.end(), [](const TraceEvent& event) {
    return event.kind == TraceEvent::Kind::kPhase && event.text != "setup";
  });
  return trace.damage.empty() && std::none_of(trace.messages.begin(), trace.messages.end(), [&](const TraceMessage& m) {
           return begun != trace.events.end() && m.position > begun->position &&
                  (m.is_packet || trace.IsServer(m.from));
         });
}

// The last stale value that a service gave to the node of one of the witness's reads, during that read.
std::optional<DeliveryGap> StaleReadOf(const Json& witness, const RunConfig& config, const History& history,
                                       const Trace& trace) {
  std::vector<Operation> reads;
  for (const int64_t position : NamedOperations(witness)) {
    const auto at = static_cast<size_t>(position);
    if (at < history.size() && history[at].f.text() == "read")
      reads.push_back(OperationAt(history, at, CheckOptionsOf(config)));
  }
  std::optional<DeliveryGap> gap;
  std::map<std::pair<uint32_t, std::string>, Json> latest;  // by service and key
  BodyReader requests(trace);
  for (size_t i = 0; i < trace.messages.size() && !reads.empty(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (trace.endpoints[m.from].role != NodeRole::kService || !m.is_response) continue;
    const std::string& type = trace.types[m.type];
    const bool is_write = type == "write_ok" || type == "cas_ok";
    const auto is_during = [&](const Operation& read) {
      return read.node == trace.endpoints[m.to].name && read.from.ns() <= m.sent && m.ended <= read.to.ns();
    };
    if (!is_write && (trace.types[trace.messages[m.cause].type] != "read" || std::ranges::none_of(reads, is_during)))
      continue;
    const Json request = ParseJson(requests.Read(m.cause).value_or("")).value_or(Json());
    const std::string key = request.Field("key").Dump();
    Json& newest = latest[{m.from, key}];
    if (is_write) {
      newest = request.Field(type == "cas_ok" ? "to" : "value");
    } else if (const Json value = ParseJson(trace.Body(i).value_or("")).value_or(Json()).Field("value");
               value != newest) {
      gap = {DeliveryGap::Kind::kStaleRead,
             trace.endpoints[m.from].name,
             trace.endpoints[m.to].name,
             Instant(m.sent),
             value.is_null() ? "nothing" : value.Dump(),
             key,
             newest.Dump()};
    }
  }
  return gap;
}

// The commonest error that a node received, if it is much more common than operations.
std::optional<DeliveryGap> RepeatedErrorOf(const History& history, const Trace& trace) {
  constexpr uint64_t kMinRepeats = 10;
  std::map<std::pair<uint32_t, std::string>, uint64_t> counts;
  std::pair<uint64_t, size_t> commonest;  // its count, and its last message
  BodyReader bodies(trace);
  for (size_t i = 0; i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (!m.is_response || !trace.IsServer(m.to) || trace.types[m.type] != "error") continue;
    const Json body = ParseJson(bodies.Read(i).value_or("")).value_or(Json());
    commonest = std::max(commonest, {++counts[{m.to, body.Field("code").Dump()}], i});
  }
  const auto [count, last] = commonest;
  if (count < kMinRepeats + history.size()) return std::nullopt;
  const TraceMessage& m = trace.messages[last];
  const Json body = ParseJson(trace.Body(last).value_or("")).value_or(Json());
  return DeliveryGap{DeliveryGap::Kind::kSameError,
                     trace.endpoints[m.from].name,
                     trace.endpoints[m.to].name,
                     Instant(m.sent),
                     body.Field(body.Find("text") ? "text" : "code").Dump(),
                     trace.Body(m.cause).value_or(""),
                     "",
                     count};
}

bool IsWrongRead(const Anomaly& anomaly) {
  constexpr std::string_view kKinds[] = {"lost", "nonlinearizable", "wrong-final-read", "wrong-read"};
  return std::ranges::count(kKinds, anomaly.kind) > 0;
}

bool LacksSuccess(const Anomaly& anomaly) { return anomaly.kind == "no-success" || anomaly.kind == "availability"; }

}  // namespace

bool MayHaveDeliveryGap(const Anomaly& anomaly) { return IsWrongRead(anomaly) || LacksSuccess(anomaly); }

std::optional<DeliveryGap> FindDeliveryGap(const Anomaly& anomaly, const RunConfig& config, const History& history,
                                           const Trace& trace) {
  std::optional<DeliveryGap> gap;
  if (IsWrongRead(anomaly)) gap = StaleReadOf(anomaly.witness, config, history, trace);
  if (LacksSuccess(anomaly)) gap = RepeatedErrorOf(history, trace);
  if (anomaly.kind == "lost" && !gap.has_value()) gap = WhyLost(anomaly.witness, config, history, trace);
  if (anomaly.kind == "no-success" && WereSilent(trace)) gap = {DeliveryGap::Kind::kNoResponses};
  return gap;
}

}  // namespace gyre
