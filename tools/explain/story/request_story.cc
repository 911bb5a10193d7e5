#include "tools/explain/story/request_story.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/history/packet.h"
#include "tools/base/console.h"
#include "tools/explain/story/call_words.h"
#include "tools/explain/story/fault_moments.h"
#include "tools/explain/story/follow_requests.h"
#include "tools/explain/story/tellers.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kCallColumnsInMoment = 60;
constexpr size_t kMaxLinesOfRequests = 8;

// Whether a fault made the call fail or disappear. A delay alone damages no value.
bool IsBroken(const CallSpan& span, const CallGraph& graph) {
  const ServiceCall& call = graph.calls[span.call];
  const bool is_lost_job = graph.links[span.call].takes_job && call.dropped.empty();
  return span.fault.has_value() && (call.has_failed() || span.skipped != kNoEndpoint || is_lost_job);
}

// Notes the faults that broke a call on the path. If there is any, the death of a node on the path is a rival.
void AddCrossedFaults(const Evidence& evidence, Story* story) {
  std::map<uint32_t, int64_t> reached;  // when each node first got a call
  for (const RequestTrace& request : story->requests) {
    for (size_t i = 0; i < request.spans.size() && request.is_on_path; ++i) {
      const CallSpan& span = request.spans[i];
      if (IsBroken(span, evidence.calls())) story->crossed.insert(*span.fault);
      int64_t& first = reached.try_emplace(evidence.calls().calls[span.call].to, request.from).first->second;
      first = std::min(first, request.from);
    }
  }
  if (story->crossed.empty()) return;
  for (const DeathByFault& death : DeathsOf(evidence.faults(), *evidence.trace())) {
    if (reached.contains(death.node) && reached[death.node] < death.time) story->crossed.insert(death.fault);
  }
}

Moment MomentOfCall(const CallSpan& span, const RequestTrace& request, const Evidence& evidence) {
  const ServiceCall& call = evidence.calls().calls[span.call];
  const ServiceCall& main = MainCallOf(request, evidence);
  const auto brief = [](const std::string& text) {
    return Shortened(EscapeForTerminal(JoinedLines(text)), kCallColumnsInMoment);
  };
  const std::string during = Concat("During ", brief(main.request), ", ");
  const Instant time(evidence.calls().StartOf(span.call));
  if (span.skipped != kNoEndpoint) {
    return {std::max(time, evidence.faults()[*span.fault].from), Moment::Kind::kOperation,
            Concat(during, SkippedCallInWords(span, evidence), ".")};
  }
  const std::vector<TraceEndpoint>& nodes = evidence.trace()->endpoints;
  const std::string response = ResponseInWords(call);
  // The sentence has the outcome, which cannot precede the fault that caused it.
  const Instant fault = span.fault.has_value() && call.has_failed() ? evidence.faults()[*span.fault].from : time;
  const char* const verb = fault > time ? " has sent " : " sends ";
  const std::string action = call.protocol == "tcp" ? " connects" : Concat(verb, brief(call.request));
  return {std::max(time, fault), Moment::Kind::kOperation,
          Concat(&main == &call ? "" : during, nodes[call.from].name, action, " to ", nodes[call.to].name, ": ",
                 Shortened(response.substr(0, response.find(';')), kCallColumnsInMoment), ".")};
}

// Tells the innermost call of the first request that a fault broke, and the last call that passed on the failing value.
void AddPathMoments(const Evidence& evidence, Story* story) {
  const CallGraph& graph = evidence.calls();
  const RequestTrace& first = story->requests[0];
  const CallSpan* broken = nullptr;
  for (const CallSpan& span : first.spans) {
    const bool is_needed = span.fault && ResultWithout(evidence.faults()[*span.fault], *story) == FaultNeed::kPasses;
    const bool counts = is_needed || (first.is_on_path && IsBroken(span, graph));
    if (counts && (broken == nullptr || span.depth > broken->depth)) broken = &span;
  }
  std::vector<Moment> moments;
  const std::optional<AssertedValue> value = AssertedValueOf(*story, evidence);
  const bool has_write = std::ranges::count(story->moments, Moment::Kind::kOperation, &Moment::kind) > 0;
  bool has_path = broken != nullptr;
  int64_t latest = broken == nullptr ? -1 : graph.StartOf(broken->call);
  for (const RequestTrace& request : story->requests) {
    for (const CallSpan& span : request.spans) {
      if (!request.is_on_path || !value || !HasAssertedValue(graph.calls[span.call], *value)) continue;
      has_path = true;
      if (graph.StartOf(span.call) <= latest || (has_write && span.depth == 0)) continue;
      latest = graph.StartOf(span.call);
      moments = {MomentOfCall(span, request, evidence)};
    }
  }
  if (broken != nullptr) moments.insert(moments.begin(), MomentOfCall(*broken, first, evidence));
  // The rarest line was a guess, and is about any request.
  if (has_path) std::erase_if(story->moments, [](const Moment& moment) { return moment.kind == Moment::Kind::kLog; });
  for (Moment& moment : moments) moment.time = std::min(moment.time, story->moments.back().time);
  story->moments.insert(story->moments.begin(), moments.begin(), moments.end());
  std::ranges::stable_sort(story->moments, {}, &Moment::time);
}

// Selects the lines that nodes logged while they worked on the requests, and lines with a value of the assertion.
std::vector<uint32_t> LinesOfRequests(const Story& story, const Evidence& evidence) {
  std::vector<std::string_view> named = TokensOf(story.assertion);
  std::erase_if(named, [](std::string_view token) { return token.size() < 3 || !HasDigit(token); });
  std::vector<std::pair<int, uint32_t>> ranked;
  std::set<std::string_view> seen;
  const std::vector<LogLine>& log = evidence.log();
  for (uint32_t i = 0; i < log.size() && log[i].time <= story.moments.back().time; ++i) {
    const LogLine& line = log[i];
    if (line.time == story.moments.back().time || line.text.starts_with(' ') || line.text.starts_with('\t')) continue;
    const std::vector<std::string_view> tokens = TokensOf(line.text);
    int rank = std::find_first_of(tokens.begin(), tokens.end(), named.begin(), named.end()) != tokens.end() ? 2 : 0;
    for (const RequestTrace& request : story.requests) {
      for (const CallSpan& span : request.spans) {
        const ServiceCall& call = evidence.calls().calls[span.call];
        const bool is_at_client =
            line.node == call.from && line.time.ns() >= call.ended && line.time.ns() <= call.ended + kReaction.ns();
        const bool is_at_server =
            line.node == call.to && line.time.ns() >= call.received && line.time.ns() <= call.answered;
        if (is_at_client || is_at_server) rank = std::max(rank, call.has_failed() ? 3 : 1);
      }
    }
    const bool is_in_head = story.printed.contains(line.text);
    if (rank > 0 && !is_in_head && !evidence.RepeatsMessage(line) && seen.insert(line.text).second)
      ranked.emplace_back(-rank, i);
  }
  std::sort(ranked.begin(), ranked.end());
  std::vector<uint32_t> lines;
  for (size_t i = 0; i < std::min(ranked.size(), kMaxLinesOfRequests); ++i) lines.push_back(ranked[i].second);
  return lines;
}

// Whether the packet only opens or closes a connection without trouble. A decoded call's outcome covers that.
bool IsRoutinePacket(uint32_t number, const Evidence& evidence) {
  using Kind = Packet::Kind;
  const TraceMessage& m = evidence.trace()->messages[number];
  if (!m.is_packet || m.size > 0 || m.fate == Fate::kLost || m.sent_again) return false;
  const std::string body = evidence.BodyOf(number);
  PacketSummary packet;
  if (!ParseSummary(body, &packet)) return false;
  if (packet.kind == Kind::kSyn) return m.fate == Fate::kTaken;
  return packet.kind == Kind::kAccept || packet.kind == Kind::kAck || packet.kind == Kind::kFin;
}

// The first packet with data in each direction stands for the call in the diagram.
void AddPacketsOfCall(const ServiceCall& call, const Trace& trace, std::set<uint32_t>* packets) {
  for (const uint32_t sender : {call.from, call.to}) {
    const auto first = std::find_if(call.packets.begin(), call.packets.end(), [&](uint32_t number) {
      const TraceMessage& packet = trace.messages[number];
      return packet.from == sender && (packet.size > 0 || call.protocol == "tcp");
    });
    if (first != call.packets.end()) packets->insert(*first);
  }
}

// A close may have been the story's only packet from the server, so each of its calls gets its response.
void ReplaceRoutinePackets(const Evidence& evidence, Story* story) {
  std::set<uint32_t> packets;
  std::set<uint32_t> calls;
  for (const uint32_t number : story->messages) {
    if (IsRoutinePacket(number, evidence)) continue;
    packets.insert(number);
    calls.insert(evidence.calls().CallOf(number));
  }
  for (const RequestTrace& request : story->requests) {
    for (const CallSpan& span : request.spans) {
      if (calls.contains(span.call)) AddPacketsOfCall(evidence.calls().calls[span.call], *evidence.trace(), &packets);
    }
  }
  story->messages.assign(packets.begin(), packets.end());
}

Json FaultsOfRequest(const RequestTrace& request, const Evidence& evidence) {
  std::set<size_t> places;
  for (const CallSpan& span : request.spans) {
    if (span.fault.has_value()) places.insert(*span.fault);
  }
  Json::Array faults;
  for (const size_t place : places) {
    const FaultSpan& fault = evidence.faults()[place];
    faults.push_back(Json::ObjectOf({{"from", fault.from.ns()}, {"to", fault.to.ns()}, {"text", InWords(fault)}}));
  }
  return faults;
}

}  // namespace

void AddRequests(const Evidence& evidence, Story* story) {
  story->requests = FollowRequests(*story, evidence);
  if (story->requests.empty()) return;
  AddCrossedFaults(evidence, story);
  ReplaceRoutinePackets(evidence, story);
  const CallGraph& graph = evidence.calls();
  const bool is_test = !story->operations.empty() && !evidence.OperationAt(story->operations.back()).command.empty();
  if (is_test || HasNode(evidence.config(), &NodeTraits::defines_operations)) {
    AddPathMoments(evidence, story);
    std::erase_if(story->lines, [&](uint32_t i) {
      return std::none_of(story->moments.begin(), story->moments.end(), [&](const Moment& moment) {
        return moment.kind != Moment::Kind::kWrong && moment.time == evidence.log()[i].time;
      });
    });
  }
  std::set<uint32_t> lines(story->lines.begin(), story->lines.end());
  for (const uint32_t line : LinesOfRequests(*story, evidence)) lines.insert(line);
  story->lines.assign(lines.begin(), lines.end());
  if (!is_test) return;
  // pytest lists the whole test before the failed line, which would push the requests off the first screen.
  if (const size_t failed = story->printed.find("\n>   "); failed != std::string::npos)
    story->printed.erase(0, failed + 1);
  std::set<uint32_t> packets;
  for (const uint32_t number : story->messages) {
    const uint32_t call = graph.CallOf(number);
    if (call == kNoCall || graph.calls[call].outcome == ServiceCall::Outcome::kStreaming ||
        graph.calls[call].is_unfinished) {
      packets.insert(number);
    }
  }
  for (const RequestTrace& request : story->requests) {
    for (const CallSpan& span : request.spans) {
      if (span.depth == 0 || span.fault) AddPacketsOfCall(graph.calls[span.call], *evidence.trace(), &packets);
    }
  }
  story->messages.assign(packets.begin(), packets.end());
}

Json RequestsToJson(const Story& story, const Evidence& evidence) {
  Json::Array requests;
  for (const RequestTrace& request : story.requests) {
    Json::Array calls;
    for (const CallSpan& span : request.spans) {
      const ServiceCall& call = evidence.calls().calls[span.call];
      Json json = ToJson(call, *evidence.trace());
      json.Set("depth", uint64_t{span.depth});
      json.Set("start", evidence.calls().StartOf(span.call));
      const std::string skipped = span.skipped == kNoEndpoint ? "" : SkippedCallInWords(span, evidence) + ". ";
      json.Set("result", skipped + ResponseInWords(call));
      json.Set("failed", call.has_failed());
      json.Set("has_value", span.has_value);
      json.Set("fault", span.fault.has_value() ? Json(InWords(evidence.faults()[*span.fault])) : Json());
      calls.push_back(std::move(json));
    }
    requests.push_back(Json::ObjectOf({{"title", MainCallOf(request, evidence).request},
                                       {"from", request.from},
                                       {"to", request.to},
                                       {"repeats", request.repeats},
                                       {"left_out", request.left_out},
                                       {"faults", FaultsOfRequest(request, evidence)},
                                       {"calls", std::move(calls)}}));
  }
  return requests;
}

}  // namespace gyre
