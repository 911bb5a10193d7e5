#include "tools/explain/story/markdown.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/history/packet_text.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/traffic.h"
#include "tools/run/run_options.h"

namespace gyre {
namespace {

constexpr size_t kColumns = 110;
constexpr size_t kMostTraffic = 20;  // lines

struct Line {
  int64_t time = 0;  // ns
  int order = 0;     // of what happens at one time
  std::string text;
};

// "   9.512300 s": aligned, to the microsecond.
std::string TimeText(int64_t ns) { return absl::StrFormat("%13.6f s", static_cast<double>(ns) / 1e9); }

void AddOperations(const Story& story, const Evidence& evidence, std::vector<Line>* lines) {
  for (const uint32_t invoke : story.operations) {
    const Deed deed = evidence.DeedAt(invoke);
    if (!deed.command.empty()) {
      lines->push_back({deed.from.ns(), 0, Concat(deed.node, " ", evidence.Does(deed))});
      const std::string end = Concat(deed.command, " ends with status ", deed.status);
      if (deed.end == OpType::kOk) lines->push_back({deed.to.ns(), 3, end});
      continue;
    }
    const std::string asked = Shortened(EscapeForTerminal(Concat(deed.f, " ", deed.asked->Dump())), kColumns / 2);
    lines->push_back({deed.from.ns(), 0, Concat(deed.client, " at ", deed.node, " asks: ", asked)});
    const History& history = evidence.history();
    const uint32_t end = history.pair(invoke);
    if (end == History::kNone) continue;
    const Op& op = history[end];
    const Json& said = op.type == OpType::kOk || op.error.is_null() ? op.value : op.error;
    lines->push_back({deed.to.ns(), 3, Concat(deed.client, " at ", deed.node, " ends: ", ToString(op.type), " ",
                                              Shortened(EscapeForTerminal(said.Dump()), kColumns / 2))});
  }
}

std::string BodyOf(const JournalIndex& index, uint32_t number) {
  const absl::StatusOr<std::string> body = index.Body(number);
  if (!body.ok()) return "";
  PacketSummary packet;
  const IndexedMessage& m = index.messages()[number];
  const bool is_packet = m.is_packet && ParseSummary(*body, &packet);
  const std::string words = is_packet ? Concat(PortOf(index, m), ": ", PacketInWords(packet)) : *body;
  return Shortened(EscapeForTerminal(words), kColumns / 2 + 20);
}

// "(arrives 5.1 ms later)", "LOST: partition"; of a packet that was lost at first both.
std::string FateOf(const JournalIndex& index, const IndexedMessage& m, int64_t end) {
  const bool is_lost = m.fate == Fate::kLost || m.sent_again;
  const bool is_taken = m.fate == Fate::kTaken && (!m.sent_again || m.ended <= end);
  return Concat(is_lost ? Concat("  LOST: ", EscapeForTerminal(index.reasons()[m.lost])) : "",
                is_taken ? Concat("  (arrives ", LengthInWords(Duration(m.ended - m.sent)), " later)") : "");
}

void AddMessages(const Story& story, const Evidence& evidence, std::vector<Line>* lines) {
  if (evidence.index() == nullptr) return;
  const JournalIndex& index = *evidence.index();
  for (const uint32_t number : story.messages) {
    const IndexedMessage& m = index.messages()[number];
    const bool is_blamed = std::binary_search(story.blamed.begin(), story.blamed.end(), number);
    std::string text = Concat(is_blamed ? "* " : "  ", index.endpoints()[m.from].name, " -> ",
                              index.endpoints()[m.to].name, "  ", BodyOf(index, number));
    text += FateOf(index, m, story.moments.empty() ? INT64_MAX : story.moments.back().time.ns());
    lines->push_back({m.sent, 1, std::move(text)});
  }
}

std::string Timeline(const Story& story, const Evidence& evidence) {
  std::vector<Line> lines;
  AddOperations(story, evidence, &lines);
  AddMessages(story, evidence, &lines);
  for (const uint32_t i : story.lines) {
    const LogLine& line = evidence.log()[i];
    lines.push_back({line.time.ns(), 2, Concat("  ", evidence.config().nodes[line.node].name, " logs: ",
                                               Shortened(EscapeForTerminal(AsText(line)), kColumns))});
  }
  if (lines.empty()) return "";
  const auto [first, last] = std::minmax_element(lines.begin(), lines.end(),
                                                 [](const Line& a, const Line& b) { return a.time < b.time; });
  const int64_t from = first->time;
  const int64_t to = last->time;
  for (const FaultSpan& fault : evidence.faults()) {
    if (fault.to.ns() < from || fault.from.ns() > to) continue;
    lines.push_back({fault.from.ns(), -1, Concat("fault begins: ", fault.text)});
    if (fault.to.ns() <= to) lines.push_back({fault.to.ns(), -1, Concat("fault ends: ", fault.text)});
  }
  std::stable_sort(lines.begin(), lines.end(), [](const Line& a, const Line& b) {
    return std::pair(a.time, a.order) < std::pair(b.time, b.order);
  });
  std::string text;
  for (const Line& line : lines) text += Concat("    ", TimeText(line.time), "  ", line.text, "\n");
  return text;
}

// What else was sent between nodes that have sockets: a line for each direction and port.
std::string OtherTraffic(const Story& story, const Evidence& evidence) {
  if (evidence.index() == nullptr || story.moments.size() < 2) return "";
  const JournalIndex& index = *evidence.index();
  const std::vector<Traffic> all =
      TrafficOf(index, story.moments.front().time, story.moments.back().time, story.messages);
  if (all.empty()) return "";
  std::string text = "\nAll other packets from the first to the last of these moments:\n\n";
  for (size_t i = 0; i < all.size() && i < kMostTraffic; ++i) {
    text += Concat("    ", index.endpoints()[all[i].from].name, " -> ", index.endpoints()[all[i].to].name, "  ",
                   all[i].port, ": ", InWords(all[i]), "\n");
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
  const CauseWords cause = story.cause.has_value() ? InWords(*story.cause) : CauseWords();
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
  text += "\n## The same run again\n\n";
  if (HasShellCommand(config)) text += Concat("    ", ShellCommand(config), "\n");
  text += Concat("    ", ProgramName(), " replay ", ShellWord(std::string(directory)), "\n");
  text += Concat("\n## What the checker says\n\n", Indented(story.reason));
  return text;
}

}  // namespace gyre
