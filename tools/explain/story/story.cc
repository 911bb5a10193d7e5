#include "tools/explain/story/story.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/probe.h"
#include "sim/clients/recovery.h"
#include "sim/test_output/error_line.h"
#include "sim/test_output/test_failure.h"
#include "tools/base/console.h"
#include "tools/explain/story/dead_thread.h"
#include "tools/explain/story/tellers.h"
#include "tools/explain/words/findings.h"
#include "tools/run/run.h"
#include "tools/trace/chains.h"
#include "tools/trace/log_line.h"
#include "tools/trace/traffic.h"

namespace gyre {
namespace {

constexpr size_t kMostMessages = 60;
constexpr size_t kMostOfOne = 16;  // messages of one operation
constexpr size_t kMostLines = 16;
constexpr size_t kMaxComparedLines = 64;  // with the messages near them
constexpr size_t kMostObjects = 4;  // keys, and as many elements
constexpr size_t kMostCauses = 6;
constexpr size_t kLogColumns = 120;
constexpr Duration kBefore = Seconds(2);  // that a story looks back from its first operation
constexpr Duration kMostBefore = Seconds(5);  // from its end

struct Stretch {
  Instant from;
  Instant to;
};

// The time that matters: around the operations, and not too long before the last.
Stretch StretchOf(const Story& story) {
  Stretch stretch{story.moments.front().time - kBefore, story.moments.back().time};
  stretch.from = std::max({stretch.from, stretch.to - kMostBefore, Instant()});
  return stretch;
}

bool IsRare(const LogLine& line, const Evidence& evidence) {
  return line.is_known || line.alike <= std::max<size_t>(3, evidence.log().size() / 50);
}

// The rare lines of the stretch, or all where they are few, and the rarest as a moment; but a finding is one itself.
void AddLog(const Evidence& evidence, const Stretch& stretch, bool is_finding, Story* story) {
  const std::vector<LogLine>& log = evidence.log();
  std::vector<uint32_t> near;
  // What the commands of a container print is in its log, too.
  const std::string teller =
      is_finding || story->printed.empty() ? "" : evidence.OperationAt(story->operations.back()).node;
  for (uint32_t i = 0; i < log.size(); ++i) {
    if (log[i].time < stretch.from || log[i].time > stretch.to || i >= story->first_dying_line) continue;
    if (log[i].time == stretch.to && story->printed.find(log[i].text) != std::string::npos) continue;
    if (evidence.config().nodes[log[i].node].name != teller) near.push_back(i);
  }
  if (near.size() > kMostLines) {
    std::erase_if(near, [&](uint32_t i) { return !IsRare(log[i], evidence); });
  }
  // Lines with a known meaning come first. Of equally rare ones the later ones are nearer to the failure.
  std::stable_sort(near.begin(), near.end(), [&](uint32_t a, uint32_t b) {
    return std::tuple(!log[a].is_known, log[a].alike, log[b].time) <
           std::tuple(!log[b].is_known, log[b].alike, log[a].time);
  });
  near.resize(std::min(near.size(), kMaxComparedLines));
  std::erase_if(near, [&](uint32_t i) { return evidence.RepeatsMessage(log[i]); });
  if (near.size() > kMostLines) near.resize(kMostLines);
  // Start-up lines are rare but explain nothing, except those that tell the role of a server.
  const Instant begun = evidence.history().size() == 0 ? Instant() : evidence.history()[0].time;
  const auto first = std::ranges::find_if(near, [&](uint32_t i) { return log[i].time >= begun || log[i].is_known; });
  if (first != near.end() && IsRare(log[*first], evidence) && !is_finding) {
    const LogLine& rarest = log[*first];
    const std::string text = AsText(rarest);
    const std::string does = rarest.is_known ? Concat(MeaningOfLogLine(text), ".")
                                             : Concat("logs: ", Shortened(EscapeForTerminal(text), kLogColumns));
    const std::string& node = evidence.config().nodes[rarest.node].name;
    story->moments.push_back({rarest.time, Moment::Kind::kLog, Concat(node, " ", does), node});
    if (evidence.trace() != nullptr) {
      const std::vector<uint32_t> causes =
          CausesOf(*evidence.trace(), rarest.node, rarest.time.ns(), kMostCauses);
      story->messages.insert(story->messages.end(), causes.begin(), causes.end());
    }
  }
  std::sort(near.begin(), near.end());
  story->lines = std::move(near);
}

// What a fault kept from the node that went wrong, since the first operation began: the news of it, if there was any.
void AddKeptBack(const Evidence& evidence, Story* story) {
  if (evidence.trace() == nullptr || story->operations.size() < 2) return;
  const Operation first = evidence.OperationAt(story->operations.front());
  const Operation last = evidence.OperationAt(story->operations.back());
  const uint32_t node = evidence.trace()->EndpointOf(last.node);
  if (node == kNoEndpoint) return;
  const std::vector<uint32_t> packets =
      KeptBack(*evidence.trace(), node, std::min(first.from, last.from), last.to, evidence.MessagesOf(first));
  story->messages.insert(story->messages.end(), packets.begin(), packets.end());
}

void AddMessages(const Evidence& evidence, Story* story) {
  for (const uint32_t operation : story->operations) {
    std::vector<uint32_t> messages = evidence.MessagesOf(evidence.OperationAt(operation));
    if (messages.size() > kMostOfOne) messages.resize(kMostOfOne);
    story->messages.insert(story->messages.end(), messages.begin(), messages.end());
    // The message that set off an answer may belong to another operation, or to none.
    for (const uint32_t number : messages) {
      const TraceMessage& m = evidence.trace()->messages[number];
      const bool is_answer = evidence.trace()->endpoints[m.to].role == NodeRole::kClient;
      if (is_answer && m.read != kNoMessageNumber) story->messages.push_back(m.read);
    }
  }
  AddKeptBack(evidence, story);
  if (!story->operations.empty()) std::erase_if(story->messages, [&](uint32_t i) { return evidence.IsInternal(i); });
  std::sort(story->messages.begin(), story->messages.end());
  story->messages.erase(std::unique(story->messages.begin(), story->messages.end()), story->messages.end());
  if (story->messages.size() > kMostMessages) {  // the last ones are nearer to the failure
    story->messages.erase(story->messages.begin(), story->messages.end() - kMostMessages);
  }
}

// It replaces the rarest line of the log, which is a weaker guess.
void AddDeadThread(const Evidence& evidence, Instant until, Story* story) {
  const std::optional<DeadThread> dead = FirstDeadThread(evidence.log(), until);
  if (!dead.has_value()) return;
  const std::string& node = evidence.config().nodes[dead->node].name;
  PROBE("story: a dead thread");
  const std::string error = Shortened(EscapeForTerminal(dead->error), kLogColumns);
  std::erase_if(story->moments, [](const Moment& moment) { return moment.kind == Moment::Kind::kLog; });
  story->moments.push_back({dead->time, Moment::Kind::kCause, Concat("A thread of ", node, " dies: ", error)});
}

void AddSurroundings(const Evidence& evidence, bool is_finding, Story* story) {
  const auto by_time = [](const Moment& a, const Moment& b) { return a.time < b.time; };
  std::stable_sort(story->moments.begin(), story->moments.end(), by_time);
  if (!story->moments.empty()) {
    const Stretch stretch = StretchOf(*story);
    AddLog(evidence, stretch, is_finding, story);
    if (!is_finding) AddDeadThread(evidence, stretch.to, story);
  }
  AddMessages(evidence, story);
  std::stable_sort(story->moments.begin(), story->moments.end(), by_time);
}

// What a node logged last before it died.
std::string LastWords(const RunFinding& finding, const Evidence& evidence) {
  if (const Json* assertion = finding.facts.Find("assertion"); assertion != nullptr && assertion->is_string()) {
    return Concat("It logged this failed assertion: ", EscapeForTerminal(assertion->AsString()));
  }
  const LogLine* last = nullptr;
  std::string log;
  for (const LogLine& line : evidence.log()) {
    if (line.time > finding.time) break;
    if (evidence.config().nodes[line.node].name != finding.node) continue;
    last = &line;
    log += Concat(line.text, "\n");
  }
  if (const std::string_view error = ErrorLineOf(log); error != LastLineOf(log)) {
    return Concat("It logged this error: ", EscapeForTerminal(error));
  }
  return last == nullptr ? "" : Concat("Its last log line: ", EscapeForTerminal(AsText(*last)));
}

// Go waits for its other threads between its error and the stack traces.
Instant StartOfDyingOutput(const RunFinding& finding, const Evidence& evidence) {
  Instant start = finding.time - kReaction;
  const Json* log = finding.facts.Find("stderr");
  if (log == nullptr || !log->is_string()) return start;
  const std::string_view error = ErrorLineOf(log->AsString());
  if (error == LastLineOf(log->AsString())) return start;
  for (const LogLine& line : evidence.log()) {
    const bool is_recent = line.time <= finding.time && line.time + Milliseconds(100) >= finding.time;
    if (is_recent && line.text == error) start = std::min(start, line.time);
  }
  return start;
}

// Sets the lines that a node wrote as it died: its exception, with the stack trace.
void AddDyingOutput(const RunFinding& finding, const Evidence& evidence, Story* story) {
  constexpr size_t kMaxLines = 24;
  const Instant start = StartOfDyingOutput(finding, evidence);
  std::vector<uint32_t> lines;
  std::string text;
  for (uint32_t i = 0; i < evidence.log().size(); ++i) {
    const LogLine& line = evidence.log()[i];
    const bool is_last = line.time <= finding.time && line.time >= start;
    if (!is_last || evidence.config().nodes[line.node].name != finding.node) continue;
    if (lines.size() <= kMaxLines && evidence.RepeatsMessage(line)) continue;
    text += Concat(lines.empty() ? "" : "\n", line.text);
    lines.push_back(i);
  }
  if (lines.size() < 2) return;
  const std::string_view assertion = FailedAssertionOf(text);
  const auto before = assertion.empty() ? 0 : std::count(text.c_str(), assertion.data(), '\n');
  story->first_dying_line = lines[static_cast<size_t>(before)];
  story->printed = AroundError(text, kMaxLines);
}

// `facts` are those of a finding, or a witness.
std::string AssertionIn(const Json& facts) {
  std::string text = FailureField(facts, "headline");
  for (const char* name : {"message", "details"}) {
    if (const Json* part = facts.Find(name); part != nullptr && part->is_string()) text += " " + part->AsString();
  }
  return text;
}

void AddObjects(const Json& witness, Story* story) {
  if (witness.is_array()) {
    for (const Json& each : witness.AsArray()) AddObjects(each, story);
  }
  if (!witness.is_object()) return;
  for (const auto& [name, value] : witness.AsObject()) {
    const bool is_element = name == "element" || name == "id";
    Json::Array* objects = name == "key" ? &story->keys : is_element ? &story->elements : nullptr;
    if (objects == nullptr) {
      AddObjects(value, story);
    } else if (objects->size() < kMostObjects && std::count(objects->begin(), objects->end(), value) == 0) {
      objects->push_back(value);
    }
  }
}

bool TellWell(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  return PROBE_IF("story: an old value", TellOldValue(anomaly, evidence, story)) ||
         PROBE_IF("story: a transaction", TellTransaction(anomaly, evidence, story)) ||
         PROBE_IF("story: an element", TellElement(anomaly, evidence, story)) ||
         PROBE_IF("story: a cycle", TellCycle(anomaly, evidence, story)) ||
         PROBE_IF("story: an answer", TellAnswer(anomaly, evidence, story));
}

}  // namespace

std::string HeadlineOf(const Anomaly& anomaly, const RunConfig& config, const History& history) {
  Story story;
  return TellWell(anomaly, Evidence(config, history, nullptr, ""), &story) ? story.headline.text : "";
}

Story TellAnomaly(const Anomaly& anomaly, const std::string& text, const Evidence& evidence) {
  Story story;
  story.kind = anomaly.kind;
  story.reason = text;
  story.witness = anomaly.witness;
  story.assertion = AssertionIn(anomaly.witness);
  if (TellEvents(anomaly, evidence, &story)) {
    AddSurroundings(evidence, true, &story);
    return story;
  }
  AddObjects(anomaly.witness, &story);
  if (!TellWell(anomaly, evidence, &story) && !TellCommand(anomaly, evidence, &story) &&
      !TellSerial(anomaly, evidence, &story)) {
    TellPlainly(anomaly, evidence, &story);
  }
  if (const Json* why = anomaly.witness.Find("why"); why != nullptr && why->is_string() && story.why.empty()) {
    story.why = EscapeForTerminal(why->AsString());
  }
  AddSurroundings(evidence, false, &story);
  return story;
}

Story TellFinding(const RunFinding& finding, const Evidence& evidence) {
  Story story;
  story.kind = finding.kind;
  story.subject = finding.node;
  Wording wording = WordingOf(evidence.config());
  story.reason = InWords(finding, wording);
  wording.says_when = false;  // the moment does
  MarkedText text = MarkedInWords(finding, wording);
  text.text = InOneLine(text.text);
  std::erase_if(text.marks, [&](const Emphasis& mark) { return mark.begin + mark.size > text.text.size(); });
  story.headline = EscapeForTerminal(text);
  story.headline.text = AsSentence(std::move(story.headline.text));
  story.moments.push_back({finding.time, Moment::Kind::kWrong,
                           AsSentence(Concat(finding.node, finding.node.empty() ? "" : ": ", finding.kind))});
  if (finding.kind == "exit" || finding.kind == "signal") {
    story.why = LastWords(finding, evidence);
    AddDyingOutput(finding, evidence, &story);
    story.assertion = ErrorLineOf(story.printed);
  }
  const bool has_report = finding.kind == "data-race" || finding.kind == "sanitizer";
  if (const Json* report = finding.facts.Find("stderr"); has_report && report != nullptr && report->is_string()) {
    story.printed = report->AsString();
    const auto is_heading = [&](const LogLine& line) {
      return line.time == finding.time && !line.text.empty() && story.printed.starts_with(line.text);
    };
    const auto heading = std::ranges::find_if(evidence.log(), is_heading);
    if (heading != evidence.log().end())
      story.first_dying_line = static_cast<uint32_t>(heading - evidence.log().begin());
  }
  if (const Json* reply = finding.facts.Find("received"); reply != nullptr && reply->is_string()) {
    story.stacks.push_back({"The reply:", {EscapeForTerminal(reply->AsString())}, true});
  }
  story.assertion += AssertionIn(finding.facts);
  if (evidence.trace() != nullptr) {
    const uint32_t node = evidence.trace()->EndpointOf(finding.node);
    if (node != kNoEndpoint) story.messages = CausesOf(*evidence.trace(), node, finding.time.ns(), kMostCauses);
  }
  TellSetup(finding, evidence, &story);
  if (finding.kind != kNoRecovery) {
    AddSurroundings(evidence, true, &story);
    return story;
  }
  PROBE("story: no recovery");
  TellOutage(finding, evidence, &story);
  if (!story.moments.empty()) {
    AddLog(evidence, {story.moments.front().time, story.moments.back().time + kMostBefore}, true, &story);
  }
  AddMessages(evidence, &story);
  const bool is_storm = finding.facts.Find("seconds") == nullptr && finding.facts.Find("cause") != nullptr;
  story.moments.push_back(
      {finding.time, Moment::Kind::kWrong,
       is_storm ? "The messages still repeat, and gyre ends the run." : "It still does not work, and gyre gives up."});
  return story;
}

}  // namespace gyre
