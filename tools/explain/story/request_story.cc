#include "tools/explain/story/request_story.h"

#include <algorithm>
#include <set>
#include <utility>

#include "tools/base/console.h"
#include "tools/explain/story/call_words.h"
#include "tools/explain/story/follow_requests.h"
#include "tools/explain/story/tellers.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kCallColumnsInMoment = 60;
constexpr size_t kMaxLinesOfRequests = 8;

// Adds the innermost call that a fault hit, and that fault.
void AddFaultMoments(const RequestTrace& request, const Evidence& evidence, Story* story) {
  const CallSpan* hit = nullptr;
  for (const CallSpan& span : request.spans) {
    if (span.fault.has_value() && (hit == nullptr || span.depth > hit->depth)) hit = &span;
  }
  if (hit == nullptr) return;
  std::erase_if(story->moments, [](const Moment& moment) {
    return moment.kind == Moment::Kind::kFault || moment.kind == Moment::Kind::kLog;
  });
  const ServiceCall& call = evidence.calls().calls[hit->call];
  const ServiceCall& main = MainCallOf(request, evidence);
  const auto brief = [](const std::string& text) {
    return Shortened(EscapeForTerminal(JoinedLines(text)), kCallColumnsInMoment);
  };
  const std::vector<TraceEndpoint>& nodes = evidence.trace()->endpoints;
  const std::string during = &main == &call ? "" : Concat("During ", brief(main.request), ", ");
  const std::string action = call.protocol == "tcp" ? " connects" : Concat(" sends ", brief(call.request));
  const std::string response = ResponseInWords(call);
  const std::string text = hit->skipped != kNoEndpoint
                               ? Concat("During ", brief(main.request), ", ", SkippedCallInWords(*hit, evidence), ".")
                               : Concat(during, nodes[call.from].name, action, " to ", nodes[call.to].name, ": ",
                                        Shortened(response.substr(0, response.find(';')), kCallColumnsInMoment), ".");
  const FaultSpan& fault = evidence.faults()[*hit->fault];
  const Instant end = story->moments.back().time;
  Instant time(evidence.calls().StartOf(hit->call));
  if (hit->skipped != kNoEndpoint) time = std::max(time, std::min(fault.from, end));
  story->moments.insert(story->moments.begin(), {{std::min(fault.from, end), Moment::Kind::kFault,
                                                  AsSentence(Shortened(InWords(fault), 2 * kCallColumnsInMoment))},
                                                 {time, Moment::Kind::kOperation, text}});
  std::stable_sort(story->moments.begin(), story->moments.end(),
                   [](const Moment& a, const Moment& b) { return a.time < b.time; });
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
    const bool is_in_head = story.printed.find(line.text) != std::string::npos;
    if (rank > 0 && !is_in_head && !evidence.RepeatsMessage(line) && seen.insert(line.text).second)
      ranked.emplace_back(-rank, i);
  }
  std::sort(ranked.begin(), ranked.end());
  std::vector<uint32_t> lines;
  for (size_t i = 0; i < std::min(ranked.size(), kMaxLinesOfRequests); ++i) lines.push_back(ranked[i].second);
  return lines;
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
  const CallGraph& graph = evidence.calls();
  const bool is_test = !story->operations.empty() && !evidence.OperationAt(story->operations.back()).command.empty();
  if (is_test || WorkloadNodeOf(evidence.config()) != nullptr) {
    if (story->blamed.empty()) AddFaultMoments(story->requests[0], evidence, story);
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
  std::set<uint32_t> packets(story->blamed.begin(), story->blamed.end());
  for (const uint32_t number : story->messages) {
    const uint32_t call = graph.CallOf(number);
    if (call == kNoCall || graph.calls[call].outcome == ServiceCall::Outcome::kStreaming) packets.insert(number);
  }
  for (const RequestTrace& request : story->requests) {
    for (const CallSpan& span : request.spans) {
      const ServiceCall& call = graph.calls[span.call];
      if (span.depth > 0 && !span.fault.has_value()) continue;
      // The first packet with data in each direction stands for the call in the diagram.
      for (const uint32_t sender : {call.from, call.to}) {
        const auto first = std::find_if(call.packets.begin(), call.packets.end(), [&](uint32_t number) {
          const TraceMessage& packet = evidence.trace()->messages[number];
          return packet.from == sender && (packet.size > 0 || call.protocol == "tcp");
        });
        if (first != call.packets.end()) packets.insert(*first);
      }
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
