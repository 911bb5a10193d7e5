// Failed test commands. The command's own output usually explains the failure best. The story adds what only the
// simulator knows: which nodes responded to the command, and whether an earlier request had propagated between them.
#include <algorithm>
#include <iterator>

#include "sim/base/concat.h"
#include "sim/test_output/test_failure.h"
#include "tools/base/console.h"
#include "tools/explain/story/follow_requests.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

using End = CommandRequest::End;

const std::string& NameOf(const Evidence& evidence, const CommandRequest& request) {
  return evidence.trace()->endpoints[request.to].name;
}

Moment AnswerOf(const Evidence& evidence, const CommandRequest& request) {
  const Instant time(evidence.trace()->messages[request.answer].sent);
  return {time, Moment::Kind::kOperation, Concat(NameOf(evidence, request), " answers ", request.words, ".")};
}

// Describes a partition that dropped a call which the first request made to the other node, or that kept the two nodes
// apart until the last response.
std::string CutOff(const Evidence& evidence, const CommandRequest& first, const CommandRequest& last, Story* story) {
  const Trace& trace = *evidence.trace();
  const auto blocked = [&](uint32_t from, uint32_t to) {
    return Concat(" Meanwhile, a partition blocked traffic from ", trace.endpoints[from].name, " to ",
                  trace.endpoints[to].name, ".");
  };
  const CallGraph& graph = evidence.calls();
  const uint32_t call = graph.CallOf(first.asked);
  for (const uint32_t child : call == kNoCall ? std::vector<uint32_t>() : graph.links[call].children) {
    const ServiceCall& copy = graph.calls[child];
    if (copy.to == last.to && copy.dropped.starts_with("partition")) return blocked(copy.from, copy.to);
  }
  const Separation apart = AddSeparation({first.to}, {last.to}, trace.messages[first.asked].ended,
                                         trace.messages[last.answer].sent, evidence, story);
  if (apart.has_arrived || !apart.is_partition) return "";
  return blocked(trace.messages[apart.lost].from, trace.messages[apart.lost].to);
}

// Explains why `first`, which another node handled, may not have propagated to the node that handled `last`.
std::string NewsInWords(const Evidence& evidence, const CommandRequest& first, const CommandRequest& last,
                        Story* story) {
  const Trace& trace = *evidence.trace();
  const int64_t answered = trace.messages[last.answer].sent;
  const News news = NewsOf(trace, first.asked, last.to, answered);
  const std::string& node = NameOf(evidence, last);
  if (news.late == kNoMessageNumber) return CutOff(evidence, first, last, story);
  story->messages.push_back(news.late);
  AddCrossing(news.late, evidence, story);
  const TraceMessage& m = trace.messages[news.late];
  const bool is_lost = m.fate == Fate::kLost || m.sent_again;
  const char* const what = news.arrived ? "Some updates" : "The updates";
  if (is_lost && trace.reasons[m.lost].starts_with("partition")) {
    return Concat(" A partition kept ", news.arrived ? "some" : "the", " updates from the first request from reaching ",
                  node, ".");
  }
  if (m.fate != Fate::kTaken) return Concat(" ", what, " from the first request never reached ", node, ".");
  const std::string later = LengthInWords(Duration(m.ended - answered));
  return Concat(" ", what, " from the first request reached ", node, " ", later, " too late.");
}

// Describes a request that got no response.
std::string FailureInWords(const Evidence& evidence, const CommandRequest& request) {
  const std::string& node = NameOf(evidence, request);
  if (request.end == End::kRefused) return Concat(node, " refused the command's connection.");
  if (request.end == End::kReset) return Concat(node, " closed the command's connection without a response.");
  const TraceMessage& m = evidence.trace()->messages[request.asked];
  const bool is_lost = m.fate == Fate::kLost || m.sent_again;
  const std::string& reason = evidence.trace()->reasons[m.lost];
  return Concat(node, " did not respond to the command's last request, ", request.words, is_lost ? ": " : "",
                is_lost ? reason : "", ".");
}

// Compares the last response with the latest earlier response from a different node. If the failure names a value, both
// requests must be about that value. A request without any value of its own, such as a listing, is about all values.
void TellRequests(const std::vector<CommandRequest>& requests, const Evidence& evidence, Story* story) {
  if (requests.empty()) return;
  if (requests.back().end != End::kAnswered) story->why = FailureInWords(evidence, requests.back());
  const auto is_answered = [](const CommandRequest& each) { return each.end == End::kAnswered; };
  const auto last = std::find_if(requests.rbegin(), requests.rend(), is_answered);
  if (last == requests.rend()) return;
  const std::optional<AssertedValue> value = AssertedValueOf(*story, evidence);
  const auto has_value = [&](const CommandRequest& each) {
    const uint32_t call = evidence.calls().CallOf(each.asked);
    return !value.has_value() || (call != kNoCall && HasAssertedValue(evidence.calls().calls[call], *value));
  };
  const auto first = std::find_if(std::next(last), requests.rend(), [&](const CommandRequest& each) {
    return is_answered(each) && each.to != last->to && has_value(each);
  });
  const uint32_t read = evidence.calls().CallOf(last->asked);
  const bool is_of_other = !has_value(*last) && (read == kNoCall || HasDigit(evidence.calls().calls[read].request));
  if (first == requests.rend() || is_of_other) return;
  story->moments.push_back(AnswerOf(evidence, *first));
  story->moments.push_back(AnswerOf(evidence, *last));
  if (!story->why.empty()) return;
  story->why = Concat(NameOf(evidence, *first), " answered ", first->words, ", and then ", NameOf(evidence, *last),
                      " answered ", last->words, ".", NewsInWords(evidence, *first, *last, story));
}

}  // namespace

bool TellCommand(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* status = anomaly.witness.Find("status");
  const Json* printed = anomaly.witness.Find("printed");
  if (anomaly.kind != "command-failed" || !NamesOperation(evidence, anomaly.witness, "ops")) return false;
  const Operation operation = OperationIn(evidence, anomaly.witness, "ops");
  if (operation.command.empty() || status == nullptr || printed == nullptr || !printed->is_string()) return false;
  story->headline =
      Marked(operation.node, "/", operation.command, " ", MarkWrong("exited with status ", Brief(*status)), ".");
  if (const std::string headline = FailureField(anomaly.witness, "headline"); !headline.empty()) {
    story->headline =
        Marked(operation.node, "/", operation.command, " failed: ", MarkWrong(EscapeForTerminal(headline)));
  }
  story->subject = operation.command;
  story->printed = printed->AsString();
  if (evidence.trace() != nullptr) TellRequests(evidence.RequestsOf(operation), evidence, story);
  story->moments.push_back(MomentOf(evidence, operation, true));
  story->operations = {operation.invoke};
  return true;
}

}  // namespace gyre
