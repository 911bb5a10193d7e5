#include "tools/explain/story/tellers.h"

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "checkers/witness.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/explain/words/findings.h"
#include "tools/run/run.h"

namespace gyre {
namespace {

constexpr size_t kMostNamed = 4;  // operations

// The first position that the member names; -1: none.
int64_t PositionIn(const Json& witness, std::string_view member) {
  const Json* value = witness.Find(member);
  while (value != nullptr && value->is_array() && !value->AsArray().empty()) value = &value->AsArray()[0];
  return value != nullptr && value->is_int() ? value->AsInt() : -1;
}

bool IsOfClient(const Evidence& evidence, int64_t position) {
  const History& history = evidence.history();
  return position >= 0 && static_cast<size_t>(position) < history.size() &&
         history[static_cast<size_t>(position)].process != kNemesis;
}

}  // namespace

std::string AsSentence(std::string text) {
  const std::string_view first = std::string_view(text).substr(0, text.find(' '));
  const bool is_name = first.find_first_of("0123456789/") != std::string_view::npos;  // n1, c7, a path
  if (!text.empty() && !is_name) text[0] = absl::ascii_toupper(static_cast<unsigned char>(text[0]));
  while (!text.empty() && (text.back() == ':' || text.back() == ' ')) text.pop_back();
  // What a node wrote may end the sentence, and in anything: a stop after "{" would look like a part of it.
  constexpr std::string_view kOpen = ".?!{[(,:=";
  if (!text.empty() && kOpen.find(text.back()) == std::string_view::npos) text += ".";
  return text;
}

std::string SummaryOf(const AnomalyWords& words) {
  return AsSentence(EscapeForTerminal(words.how.substr(std::min(words.how.find_first_not_of(". "), words.how.size()))));
}

bool NamesOperation(const Evidence& evidence, const Json& witness, std::string_view member) {
  return IsOfClient(evidence, PositionIn(witness, member));
}

Operation OperationIn(const Evidence& evidence, const Json& witness, std::string_view member) {
  CHECK(NamesOperation(evidence, witness, member));
  return evidence.OperationAt(static_cast<size_t>(PositionIn(witness, member)));
}

Moment MomentOf(const Evidence& evidence, const Operation& operation, bool wrong) {
  const bool is_open = operation.end == OpType::kInfo && !wrong;  // nobody knows when it took effect, if it did
  return {is_open ? operation.from : operation.to, wrong ? Moment::Kind::kWrong : Moment::Kind::kOperation,
          evidence.Tell(operation)};
}

void AddCrossing(uint32_t message, const Evidence& evidence, Story* story) {
  const Trace& trace = *evidence.trace();
  if (const auto fault = FaultThatDropped(trace.messages[message], evidence.faults(), trace)) {
    story->crossed.insert(*fault);
  }
}

Separation AddSeparation(const std::vector<uint32_t>& holders, const std::vector<uint32_t>& others, int64_t from,
                         int64_t to, const Evidence& evidence, Story* story) {
  constexpr size_t kMaxLookedUp = 200;
  const Trace& trace = *evidence.trace();
  const auto goes = [&](uint32_t sender, uint32_t receiver) {
    return std::ranges::count(holders, sender) > 0 && std::ranges::count(others, receiver) > 0;
  };
  Separation separation;
  std::vector<uint32_t> lost;
  for (size_t i = trace.FirstUnderWay(from); i < trace.messages.size() && trace.messages[i].sent <= to; ++i) {
    const TraceMessage& m = trace.messages[i];
    // Later packets wait behind an earlier one that is still held.
    if (m.sent < from && (!m.sent_again || m.ended <= to)) continue;
    const bool has_data = !m.is_packet || m.size > 0;
    separation.has_arrived |= goes(m.from, m.to) && has_data && m.fate == Fate::kTaken && m.ended <= to;
    // A connection needs both directions.
    const bool is_needed = goes(m.from, m.to) || (m.is_packet && !has_data && goes(m.to, m.from));
    if (is_needed && (m.is_packet ? m.sent_again : m.fate == Fate::kLost)) lost.push_back(static_cast<uint32_t>(i));
  }
  if (lost.empty()) return separation;
  separation.lost = lost[0];
  separation.is_partition = trace.reasons[trace.messages[lost[0]].lost].starts_with("partition");
  if (trace.messages[lost[0]].sent >= from) story->messages.push_back(lost[0]);
  for (size_t i = 0; i < lost.size() && !separation.has_arrived; i += 1 + lost.size() / kMaxLookedUp) {
    AddCrossing(lost[i], evidence, story);
  }
  return separation;
}

std::string NodesInWords(const Evidence& evidence, const std::vector<uint32_t>& nodes) {
  std::string text;
  for (size_t i = 0; i < nodes.size(); ++i) {
    text += Concat(i == 0 ? "" : i + 1 == nodes.size() ? " and " : ", ", evidence.trace()->endpoints[nodes[i]].name);
  }
  return text;
}

void TellPlainly(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const CheckOptions& options = evidence.options();
  if (const auto words = WordsOf(anomaly, evidence.history(), options, OpPositions::kOmitted)) {
    story->headline = EscapeForTerminal(words->what);
    story->headline.text = AsSentence(std::move(story->headline.text));
    story->why = SummaryOf(*words);
  } else {  // the witness lacks a fact
    story->headline.text = EscapeForTerminal(story->reason.substr(0, story->reason.find('\n')));
  }
  std::vector<uint32_t> invocations;
  for (const NamedOperation& named : OperationsOf(anomaly.witness)) {
    if (!IsOfClient(evidence, named.position)) continue;
    const Operation operation = evidence.OperationAt(static_cast<size_t>(named.position));
    if (std::find(invocations.begin(), invocations.end(), operation.invoke) == invocations.end()) {
      invocations.push_back(operation.invoke);
    }
  }
  if (invocations.size() > kMostNamed) invocations.resize(kMostNamed);
  Operation last;
  for (const uint32_t invoke : invocations) {
    const Operation operation = evidence.OperationAt(invoke);
    story->moments.push_back(MomentOf(evidence, operation));
    if (operation.to >= last.to) last = operation;
  }
  if (!last.client.empty()) story->subject = Concat(last.client, " at ", last.node);
  for (Moment& moment : story->moments) {
    if (moment.time == last.to) moment.kind = Moment::Kind::kWrong;
  }
  story->operations = std::move(invocations);
}

void TellSetup(const RunFinding& finding, const Evidence& evidence, Story* story) {
  constexpr size_t kMostOfSetup = 12;
  const Json::Array& failures = finding.facts.ArrayField("failures");
  if (evidence.trace() == nullptr || failures.empty() || !failures[0].Field("node").is_string()) return;
  const uint32_t node = evidence.trace()->EndpointOf(failures[0].StringField("node"));
  const std::vector<TraceMessage>& messages = evidence.trace()->messages;
  for (size_t i = messages.size(); i-- > 0 && story->messages.size() < kMostOfSetup;) {
    const TraceMessage& message = messages[i];
    if (message.from != node && message.to != node) continue;
    story->messages.push_back(static_cast<uint32_t>(i));
    if (message.fate == Fate::kTaken || !story->why.empty()) continue;
    story->why =
        Concat("A message from ", NodesInWords(evidence, {message.from}), " to ", NodesInWords(evidence, {message.to}),
               message.fate == Fate::kLost ? " was lost." : " was still in flight.");
  }
}

void TellWhyNoSuccess(const std::vector<RunFinding>& findings, const Evidence& evidence, Story* story) {
  if (story->kind != "no-success") return;
  std::map<std::string, size_t> counts;
  const RunFinding* commonest = nullptr;
  for (const RunFinding& finding : findings) {
    if (finding.kind != "reply-to-nobody" && finding.kind != "second-reply" && finding.kind != "unread-input") continue;
    const size_t count = ++counts[finding.kind];
    if (commonest == nullptr || count > counts[commonest->kind]) commonest = &finding;
  }
  if (commonest == nullptr) return;
  const std::string words = JoinedLines(InWords(*commonest, WordingOf(evidence.config())));
  story->why = AsSentence(Concat("Likely cause: ", EscapeForTerminal(words)));
}

}  // namespace gyre
