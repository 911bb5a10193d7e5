#include "tools/explain/story/markdown.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/history/packet_text.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/words/layout.h"
#include "tools/run/run_options.h"
#include "tools/trace/traffic.h"

namespace gyre {
namespace {

constexpr size_t kColumns = 110;
constexpr size_t kMostTraffic = 20;  // lines

struct StoryLine {
  int64_t time = 0;  // ns
  int order = 0;     // of what happens at one time
  std::string text;
  std::string detail = {};  // follows `text`, or moves to its own line if the row is too wide
  std::string fate = {};    // always ends the first line
};

std::string TimeText(int64_t ns) { return absl::StrFormat("%.6f s", static_cast<double>(ns) / 1e9); }

std::string Row(const StoryLine& line, size_t time_width) {
  constexpr size_t kMinIndent = 5;  // stays inside the Markdown code block
  const std::string time = TimeText(line.time);
  const std::string prefix = Concat(std::string(4 + time_width - std::min(time_width, time.size()), ' '), time, "  ");
  const std::string row = Concat(prefix, line.text, line.detail, line.fate);
  if (WidthOf(row) <= kTerminalColumns || line.detail.empty()) return Concat(row, "\n");
  const std::string_view detail = ToStd(absl::StripLeadingAsciiWhitespace(line.detail));
  size_t indent = prefix.size() + 4;
  // Indent less if that keeps the detail on one line.
  if (WidthOf(detail) + kMinIndent <= kTerminalColumns) indent = std::min(indent, kTerminalColumns - WidthOf(detail));
  return Concat(prefix, line.text, line.fate, "\n", Folded(std::string(indent, ' '), detail, kTerminalColumns));
}

void AddOperations(const Story& story, const Evidence& evidence, std::vector<StoryLine>* lines) {
  for (const uint32_t invoke : story.operations) {
    const Operation operation = evidence.OperationAt(invoke);
    if (!operation.command.empty()) {
      lines->push_back({operation.from.ns(), 0, Concat(operation.node, " ", evidence.Does(operation))});
      const std::string end = Concat(operation.command, " exits with status ", operation.status);
      if (operation.end == OpType::kOk) lines->push_back({operation.to.ns(), 3, end});
      continue;
    }
    const std::string asked =
        Shortened(EscapeForTerminal(Concat(operation.f, " ", operation.asked->Dump())), kColumns / 2);
    lines->push_back({operation.from.ns(), 0, Concat(operation.client, " at ", operation.node, " invokes:"),
                      Concat(" ", asked)});
    const History& history = evidence.history();
    const uint32_t end = history.pair(invoke);
    if (end == History::kNone) continue;
    const Op& op = history[end];
    const Json& said = op.type == OpType::kOk || op.error.is_null() ? op.value : op.error;
    lines->push_back({operation.to.ns(), 3,
                      Concat(operation.client, " at ", operation.node, " completes: ", ToString(op.type)),
                      Concat(" ", Shortened(EscapeForTerminal(said.Dump()), kColumns / 2))});
  }
}

std::string BodyOf(const Trace& trace, uint32_t number) {
  const absl::StatusOr<std::string> body = trace.Body(number);
  if (!body.ok()) return "";
  PacketSummary packet;
  const TraceMessage& m = trace.messages[number];
  const bool is_packet = m.is_packet && ParseSummary(*body, &packet);
  const std::string words = is_packet ? Concat(PortOf(trace, m), ": ", PacketInWords(packet)) : *body;
  return Shortened(EscapeForTerminal(words), kColumns / 2 + 20);
}

// "(arrives 5.1 ms later)", "LOST: partition"; of a packet that was lost at first both.
std::string FateOf(const Trace& trace, const TraceMessage& m, int64_t end) {
  const bool is_lost = m.fate == Fate::kLost || m.sent_again;
  const bool is_taken = m.fate == Fate::kTaken && (!m.sent_again || m.ended <= end);
  return Concat(is_lost ? Concat("  LOST: ", EscapeForTerminal(trace.reasons[m.lost])) : "",
                is_taken ? Concat("  (arrives ", LengthInWords(Duration(m.ended - m.sent)), " later)") : "");
}

void AddMessages(const Story& story, const Evidence& evidence, std::vector<StoryLine>* lines) {
  if (evidence.trace() == nullptr) return;
  const Trace& trace = *evidence.trace();
  for (const uint32_t number : story.messages) {
    const TraceMessage& m = trace.messages[number];
    const bool is_blamed = std::binary_search(story.blamed.begin(), story.blamed.end(), number);
    std::string text = Concat(is_blamed ? "* " : "  ", trace.endpoints[m.from].name, " -> ",
                              trace.endpoints[m.to].name);
    const int64_t end = story.moments.empty() ? INT64_MAX : story.moments.back().time.ns();
    lines->push_back({m.sent, 1, std::move(text), Concat("  ", BodyOf(trace, number)), FateOf(trace, m, end)});
  }
}

std::string Timeline(const Story& story, const Evidence& evidence) {
  std::vector<StoryLine> lines;
  AddOperations(story, evidence, &lines);
  AddMessages(story, evidence, &lines);
  for (const uint32_t i : story.lines) {
    const LogLine& line = evidence.log()[i];
    lines.push_back({line.time.ns(), 2, Concat("  ", evidence.config().nodes[line.node].name, " logs:"),
                     Concat(" ", Shortened(EscapeForTerminal(AsText(line)), kColumns))});
  }
  if (lines.empty()) return "";
  const auto [first, last] = std::minmax_element(
      lines.begin(), lines.end(), [](const StoryLine& a, const StoryLine& b) { return a.time < b.time; });
  const int64_t from = first->time;
  const int64_t to = last->time;
  for (const FaultSpan& fault : evidence.faults()) {
    if (fault.to.ns() < from || fault.from.ns() > to) continue;
    lines.push_back({fault.from.ns(), -1, "fault begins:", Concat(" ", InWords(fault))});
    if (fault.to.ns() <= to) lines.push_back({fault.to.ns(), -1, "fault ends:", Concat(" ", InWords(fault))});
  }
  std::stable_sort(lines.begin(), lines.end(), [](const StoryLine& a, const StoryLine& b) {
    return std::pair(a.time, a.order) < std::pair(b.time, b.order);
  });
  std::string text;
  for (const StoryLine& line : lines) text += Row(line, TimeText(to).size());
  return text;
}

// What else was sent between nodes that have sockets: a line for each direction and port.
std::string OtherTraffic(const Story& story, const Evidence& evidence) {
  if (evidence.trace() == nullptr || story.moments.size() < 2) return "";
  const Trace& trace = *evidence.trace();
  const std::vector<Traffic> all =
      TrafficOf(trace, story.moments.front().time, story.moments.back().time, story.messages);
  if (all.empty()) return "";
  std::string text = "\nOther packets during this period:\n\n";
  for (size_t i = 0; i < all.size() && i < kMostTraffic; ++i) {
    const std::string link = Concat("    ", trace.endpoints[all[i].from].name, " -> ", trace.endpoints[all[i].to].name,
                                    "  ", all[i].port, ": ");
    text += Folded(link, InWords(all[i]), kTerminalColumns);
  }
  if (all.size() > kMostTraffic) text += Concat("    and ", all.size() - kMostTraffic, " more directions\n");
  return text;
}

std::string Indented(std::string_view text) {
  return Concat("    ", absl::StrReplaceAll(EscapeLines(text), {{"\n", "\n    "}}), "\n");
}

}  // namespace

std::string ToMarkdown(const Story& story, const Evidence& evidence, std::string_view directory) {
  const RunConfig& config = evidence.config();
  std::string text = Concat("# ", story.headline.text, "\n\n");
  if (!story.printed.empty()) text += Concat(Indented(story.printed), "\n");
  const CauseWords cause = CauseWordsOf(story);
  if (!cause.label.empty()) text += Concat("**", cause.label, ":** ", cause.why, "\n\n", cause.evidence, "\n\n");
  if (!story.why.empty() && cause.remedy.empty()) text += Concat(story.why, "\n\n");
  const size_t servers = ServerNames(config.nodes).size();
  text += Concat("Workload ", config.workload, ", ", servers, servers == 1 ? " node" : " nodes",
                 ", seed ", ToString(SeedOf(config)), ": ", story.kind, ".\n\n");
  for (size_t i = 0; i < story.moments.size() && story.moments.size() > 1; ++i) {
    const Moment& moment = story.moments[i];
    text += absl::StrFormat("%d. **%.3f s**  %s\n", i + 1, static_cast<double>(moment.time.ns()) / 1e9, moment.text);
  }
  if (const std::string timeline = Timeline(story, evidence); !timeline.empty()) {
    text += Concat("\n## What happened\n\n", timeline, story.blamed.empty() ? "" : "\n`*` marks the cause.\n",
                   OtherTraffic(story, evidence));
  }
  if (!cause.remedy.empty() && !story.cause->passing_run.empty()) {
    text += Concat("\n## The run without the cause\n\n    ", ProgramName(), " replay ",
                   ShellWord(story.cause->passing_run), "\n");
  }
  text += "\n## Reproduce this run\n\n";
  if (HasShellCommand(config)) text += Concat("    ", ShellCommand(config), "\n");
  text += Concat("    ", ProgramName(), " replay ", ShellWord(std::string(directory)), "\n");
  text += Concat("\n## What the checker says\n\n", Indented(story.reason));
  return text;
}

}  // namespace gyre
