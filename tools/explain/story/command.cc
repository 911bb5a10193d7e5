// Test commands that failed. What one printed says best what was wrong. Beside it stands what only the simulation
// knows: which nodes had answered the command, and whether one of them had heard what the command had told another.
#include <algorithm>
#include <iterator>

#include "sim/base/concat.h"
#include "sim/test_failure.h"
#include "tools/base/console.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"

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

// A partition between the node and others meanwhile, so that there was no news of the request. It is enough that the
// one that had the news did not hear the node: then it could not connect to it.
std::string CutOff(const Evidence& evidence, const CommandRequest& first, const CommandRequest& last, Story* story) {
  const Trace& trace = *evidence.trace();
  const int64_t answered = trace.messages[last.answer].sent;
  for (uint32_t i = first.asked; i < trace.messages.size() && trace.messages[i].sent < answered; ++i) {
    const TraceMessage& m = trace.messages[i];
    if (!m.is_packet || (m.to != last.to && (m.from != last.to || m.to != first.to))) continue;
    if ((m.fate != Fate::kLost && !m.sent_again) || !trace.reasons[m.lost].starts_with("partition")) continue;
    story->messages.push_back(i);
    return Concat(" Meanwhile a partition kept ", trace.endpoints[m.to].name, " from hearing ",
                  trace.endpoints[m.from].name, ".");
  }
  return "";
}

// Why the node that answered `last` may have known nothing of `first`, which another node had answered before.
std::string NewsInWords(const Evidence& evidence, const CommandRequest& first, const CommandRequest& last,
                        Story* story) {
  const Trace& trace = *evidence.trace();
  const int64_t answered = trace.messages[last.answer].sent;
  const News news = NewsOf(trace, first.asked, last.to, answered);
  const std::string& node = NameOf(evidence, last);
  if (news.late == kNoMessageNumber) return CutOff(evidence, first, last, story);
  story->messages.push_back(news.late);
  const TraceMessage& m = trace.messages[news.late];
  const bool is_lost = m.fate == Fate::kLost || m.sent_again;
  const char* const what = news.arrived ? "Some of the news" : "The news";
  if (is_lost && trace.reasons[m.lost].starts_with("partition")) {
    return Concat(" A partition kept ", news.arrived ? "some of the news" : "the news", " of the first request from ",
                  node, ".");
  }
  if (m.fate != Fate::kTaken) return Concat(" ", what, " of the first request never reached ", node, ".");
  const std::string later = LengthInWords(Duration(m.ended - answered));
  return Concat(" ", what, " of the first request reached ", node, " only ", later, " later.");
}

// A request that nobody answered.
std::string FailureInWords(const Evidence& evidence, const CommandRequest& request) {
  const std::string& node = NameOf(evidence, request);
  if (request.end == End::kRefused) return Concat(node, " refused its connection.");
  if (request.end == End::kReset) return Concat(node, " closed its connection without an answer.");
  const TraceMessage& m = evidence.trace()->messages[request.asked];
  const bool is_lost = m.fate == Fate::kLost || m.sent_again;
  const std::string& reason = evidence.trace()->reasons[m.lost];
  return Concat(node, " did not answer its last request, ", request.words, is_lost ? ": " : "", is_lost ? reason : "",
                ".");
}

// Looks at the last answer, and at the last one before it that another node gave.
void TellRequests(const std::vector<CommandRequest>& requests, const Evidence& evidence, Story* story) {
  if (requests.empty()) return;
  if (requests.back().end != End::kAnswered) story->why = FailureInWords(evidence, requests.back());
  const auto is_answered = [](const CommandRequest& each) { return each.end == End::kAnswered; };
  const auto last = std::find_if(requests.rbegin(), requests.rend(), is_answered);
  if (last == requests.rend()) return;
  const auto first = std::find_if(std::next(last), requests.rend(), [&](const CommandRequest& each) {
    return is_answered(each) && each.to != last->to;
  });
  if (first == requests.rend()) return;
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
      Marked(operation.node, "/", operation.command, " ", MarkWrong("ended with status ", Brief(*status)), ".");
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
