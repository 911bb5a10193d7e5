#include "tools/explain/story/markdown.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "checkers/serial/trial.h"
#include "checkers/user_call.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "sim/test_output/error_line.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/wrap.h"
#include "tools/explain/story/assumption_words.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/follow_requests.h"
#include "tools/explain/story/pause_story.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/tellers.h"
#include "tools/explain/story/timeline_rows.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/layout.h"
#include "tools/resolve/run_options.h"
#include "tools/trace/traffic.h"

namespace gyre {
namespace {

constexpr size_t kMostTraffic = 20;  // lines

bool IsMoment(const Operation& operation, const Story& story, const Evidence& evidence) {
  return std::ranges::count(story.moments, evidence.Tell(operation), &Moment::text) > 0;
}

// An operation of a workload program needs no rows if a moment has its whole result, and the timeline has its request.
void EraseToldOperations(const Story& story, const Evidence& evidence, std::vector<ReportEvent>* events) {
  if (!HasNode(evidence.config(), &NodeTraits::defines_operations)) return;
  for (const uint32_t invoke : story.operations) {
    const Operation operation = evidence.OperationAt(invoke);
    if (operation.end != OpType::kOk || !IsMoment(operation, story, evidence)) continue;
    const Json result = UserResultOf(*operation.asked, *operation.value);
    const bool has_request = std::ranges::any_of(story.requests, [&](const RequestTrace& request) {
      return operation.from.ns() <= request.from && request.to <= operation.to.ns();
    });
    if (!has_request || Brief(result) != result.Dump()) continue;
    std::erase_if(*events, [&](const ReportEvent& event) { return event.operation == invoke; });
  }
}

// Whether the checker's text has only the headline, the summary and the operations of the moments.
bool RepeatsStory(const Story& story, const Evidence& evidence) {
  if (IsOfTrial(story.witness)) return true;
  const std::optional<AnomalyWords> words =
      WordsOf({story.kind, story.witness}, evidence.history(), evidence.options(), OpPositions::kOmitted);
  if (!words.has_value() || !words->steps.empty()) return false;
  if (const Json* why = story.witness.Find("why"); why != nullptr && *why != Json(story.why)) return false;
  if (AsSentence(words->what.text) != story.headline.text) return false;
  if (!words->how.empty() && (story.why.empty() || story.why != SummaryOf(*words))) return false;
  return std::ranges::all_of(OperationsOf(story.witness), [&](const NamedOperation& named) {
    const Json holder = Json::ObjectOf({{"op", named.position}});
    return NamesOperation(evidence, holder, "op") && IsMoment(OperationIn(evidence, holder, "op"), story, evidence);
  });
}

// What else was sent between nodes that have sockets: a line for each direction and port.
std::string OtherTraffic(const Story& story, const Evidence& evidence) {
  if (evidence.trace() == nullptr || story.moments.size() < 2 || !story.requests.empty()) return "";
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

// A code block is not wrapped when it is printed. The checker indents its drawings and the output that it quotes.
std::string CheckerTextInMarkdown(std::string_view reason) {
  std::vector<std::string> lines = absl::StrSplit(ToAbsl(reason), '\n');
  for (std::string& line : lines) line = line.starts_with(' ') ? line : WrapProse(line, kResultColumns);
  return Indented(absl::StrJoin(lines, "\n"));
}

// Whether CommonMark or GitHub may read the character at `i` as markup.
bool IsMarkup(std::string_view text, size_t i) {
  const auto at = [&](size_t place) { return static_cast<unsigned char>(place < text.size() ? text[place] : ' '); };
  const bool is_spaced = at(i - 1) == ' ' && at(i + 1) == ' ';
  if (i == 0 && std::string_view("#+-=>[*").find(text[0]) != std::string_view::npos) return true;
  switch (text[i]) {
    case '`':
      return true;
    case '*':
    case '~':
    case '<':
      return !is_spaced;
    case '_': {
      const size_t before = text.find_last_not_of('_', i);
      const size_t after = text.find_first_not_of('_', i);
      return !is_spaced && !(absl::ascii_isalnum(at(before)) && absl::ascii_isalnum(at(after)));
    }
    case '\\':
      return absl::ascii_ispunct(at(i + 1));
    case '&':
      return at(text.find_first_of(" &;=", i + 1)) == ';';
    case ']':
      return at(i + 1) == '(';
    case '#':
      return i + 1 == text.size();
    default:
      return false;
  }
}

// A command is not escaped, so that it can be pasted.
std::string SummaryInMarkdown(std::string_view summary) {
  const size_t at = summary.find(Concat(kBeforeNativeCommand, "  "));
  if (at == std::string_view::npos) return Concat(EscapeForMarkdown(summary), "\n");
  const size_t end = at + kBeforeNativeCommand.size();
  return Concat(EscapeForMarkdown(summary.substr(0, end)), "\n\n", Indented(summary.substr(end + 2)));
}

// Limits on the parts above the timeline, in lines or items.
struct HeadLimits {
  size_t printed = SIZE_MAX;
  size_t blocks = SIZE_MAX;
  size_t block_lines = SIZE_MAX;
  size_t sentence_columns = SIZE_MAX;

  bool is_short() const { return printed != SIZE_MAX; }
};

// A short report uses the first of these that leaves enough lines for its timeline.
constexpr HeadLimits kShortHeads[] = {
    {24, 3, 10, 600}, {12, 2, 8, 400}, {10, 1, 7, 300}, {6, 1, 3, 200}, {3, 1, 1, 120}};
constexpr size_t kScreenLines = 50;
constexpr size_t kMinTimelineLines = 16;

size_t PrintedLinesOf(const std::string& text) {
  return static_cast<size_t>(std::ranges::count(WrapProse(text, kTerminalColumns), '\n'));
}

std::string BlocksInMarkdown(const std::vector<EvidenceBlock>& blocks, const HeadLimits& limits) {
  std::string text;
  for (size_t i = 0; i < blocks.size(); ++i) {
    if (i >= limits.blocks && !blocks[i].is_whole) continue;
    text += Concat(EscapeForMarkdown(blocks[i].title), "\n\n");
    for (size_t k = 0; k < blocks[i].lines.size() && (k < limits.block_lines || blocks[i].is_whole); ++k) {
      text += Concat("    ", Folded("      ", blocks[i].lines[k], kTerminalColumns + 2).substr(6));
    }
    if (!blocks[i].lines.empty()) text += "\n";
  }
  return text;
}

// Everything above the timeline. It ends with an empty line.
std::string HeadOf(const Story& story, const Evidence& evidence, const HeadLimits& limits) {
  const auto sentence = [&](const std::string& text) {
    return Concat(EscapeForMarkdown(Shortened(text, limits.sentence_columns)), "\n\n");
  };
  std::string text = Concat("# ", EscapeForMarkdown(story.headline.text), "\n\n");
  const bool has_output = !story.printed.empty() && !(limits.is_short() && story.has_crash_stack);
  const bool repeats_output = has_output && limits.is_short() && story.first_dying_line != UINT32_MAX;
  if (has_output) {
    text += Concat(Indented(AroundError(story.printed, limits.printed)), "\n");
  }
  if (!story.why.empty() && !repeats_output)
    text += Concat(SummaryInMarkdown(Shortened(story.why, limits.sentence_columns)), "\n");
  if (story.cause.has_value() && !limits.is_short()) text += NeededFaultsInWords(*story.cause);
  if (story.experiments.window.has_value())
    text += Concat("**Window:** ", sentence(InWords(*story.experiments.window)));
  const RunConfig& config = evidence.config();
  if (!story.assumes.empty()) {
    text += Concat("**Assumption:** The system assumes that ", EscapeForMarkdown(InWords(story.assumes)), ". ",
                   HowToAccept(story.assumes, config), "\n");
  }
  text += Concat("Workload ", config.workload, ", ", Counted(ServerNames(config.nodes).size(), "node"), ", seed ",
                 ToString(SeedOf(config)), ": ", story.kind, ".\n\n", MomentsInMarkdown(story));
  if (const std::string deadline = DeadlineInWords(story.witness); !deadline.empty()) text += deadline + "\n\n";
  if (!story.faults_note.empty() && (!limits.is_short() || story.has_untested_items))
    text += Concat(story.faults_note, "\n\n");
  return text + BlocksInMarkdown(story.stacks, limits);
}

std::string TimelineSection(const std::string& rows, const std::vector<ReportEvent>& events, const Story& story) {
  if (rows.empty()) return "";
  std::string legend;
  if (!story.experiments.extra.empty()) {
    legend += Concat("`+`: not in the passing run without ", EscapeForMarkdown(story.experiments.without), ". ");
  }
  if (std::ranges::any_of(events, &ReportEvent::connection)) legend += "`#1`: a connection. ";
  if (!legend.empty()) legend.replace(legend.size() - 1, 1, "\n\n");
  return Concat("## What happened\n\n", rows, "\n", legend);
}

std::string EndOfLongReport(const Story& story, const Evidence& evidence, const ReportRequest& request) {
  std::string text;
  if (const std::string other = OtherTraffic(story, evidence); !other.empty()) text += Concat(other.substr(1), "\n");
  if (!story.experiments.missing.empty()) {
    text += Concat("Only the passing run without ", EscapeForMarkdown(story.experiments.without), " has these:\n\n",
                   ShortTimelineRows(story.experiments.missing, {}, "", kScreenLines), "\n");
  }
  text += "## Reproduce this run\n\n";
  const bool is_pack = !evidence.config().pack.empty();
  if (HasShellCommand(evidence.config()) && !is_pack) text += Concat("    ", ShellCommand(evidence.config()), "\n");
  text += Concat("    ", ProgramName(), " replay ", RunWord(request.directory), "\n");
  text += is_pack ? "\nThis replay runs the files of a pack. To try a fix, add `--project .` in your checkout."
                  : "\nTo try a fix, rebuild the program or its image, and replay.";
  text += " A pass exits with 0.\n";
  if (!RepeatsStory(story, evidence))
    text += Concat("\n## What the checker says\n\n", CheckerTextInMarkdown(story.reason));
  if (request.suggests_bisect) {
    text += Concat("\n## To find what the failure needs\n\n    ", ProgramName(), " bisect ", RunWord(request.directory),
                   "\n");
  }
  return request.others.empty() ? text : Concat(text, "\n## Other failures of this run\n\n", request.others);
}

std::string ShortReport(const Story& story, const Evidence& evidence, const ReportRequest& request,
                        const std::vector<ReportEvent>& events, std::string_view value) {
  const bool is_inline = request.length == ReportRequest::Length::kInline;
  const std::string end =
      is_inline ? ""
                : Concat("For more, use `explain --full`", request.suggests_bisect ? " or `bisect`" : "",
                         ". To try a fix, rebuild and run:\n\n    ", ProgramName(), " replay ",
                         RunWord(request.directory), evidence.config().pack.empty() ? "\n" : " --project .\n");
  const std::string all = ShortTimelineRows(events, story.experiments.missing, value, kScreenLines);
  const size_t frame = PrintedLinesOf(TimelineSection(all, events, story) + end) - PrintedLinesOf(all);
  std::string head;
  size_t room = 0;
  for (const HeadLimits& limits : kShortHeads) {
    head = HeadOf(story, evidence, limits);
    const size_t used = PrintedLinesOf(head) + frame;
    room = kScreenLines - std::min(used, kScreenLines);
    // The last two limits cut evidence that is worth more than a row.
    const size_t wanted = &limits < std::end(kShortHeads) - 3 ? kMinTimelineLines : kMinTimelineLines / 2;
    if (used + std::min(PrintedLinesOf(all), wanted) <= kScreenLines) break;
  }
  // The moments already have the faults and the requests of clients.
  const NodeConfig* driver = FindNode(evidence.config().nodes, &NodeTraits::defines_operations);
  const auto is_told = [&](const ReportEvent& event) {
    if (event.kind == ReportEvent::Kind::kFault) return !story.needed_faults.empty();
    return event.operation.has_value() || std::ranges::any_of(evidence.config().nodes, [&](const NodeConfig& node) {
             return driver != nullptr && event.text == Concat(driver->name, " -> ", node.name);
           });
  };
  if (is_inline && std::ranges::all_of(events, is_told)) return head;
  return Concat(head,
                TimelineSection(ShortTimelineRows(events, story.experiments.missing, value, room), events, story),
                end);
}

}  // namespace

std::string EscapeForMarkdown(std::string_view text) {
  std::string escaped;
  for (size_t i = 0; i < text.size(); ++i) escaped.append(IsMarkup(text, i) ? "\\" : "").push_back(text[i]);
  return escaped;
}

std::string MomentsInMarkdown(const Story& story) {
  // The only moment of a finding repeats the headline.
  if (story.moments.size() < (story.operations.empty() ? 2 : 1)) return "";
  std::string text;
  for (const Moment& moment : story.moments) {
    text += Concat(&moment - story.moments.data() + 1, ". **", RoundedTime(moment.time.ns()), "**  ",
                   EscapeForMarkdown(moment.text), "\n");
  }
  return text + "\n";
}

std::string ToMarkdown(const Story& story, const Evidence& evidence, const ReportRequest& request) {
  std::vector<ReportEvent> events = ReportEventsOf(story, evidence);
  EraseToldOperations(story, evidence, &events);
  const std::string_view value = AssertedValueOf(story, evidence).value_or(AssertedValue()).token;
  if (request.length == ReportRequest::Length::kInline) return ShortReport(story, evidence, request, events, value);
  std::vector<ReportEvent> shown = events;
  if (request.length != ReportRequest::Length::kFull) ShortenCalls(value, &shown);
  std::string text = Concat(HeadOf(story, evidence, {}), TimelineSection(TimelineRows(shown), events, story),
                            EndOfLongReport(story, evidence, request));
  if (request.length != ReportRequest::Length::kOneScreen || PrintedLinesOf(text) <= kScreenLines) return text;
  return ShortReport(story, evidence, request, events, value);
}

}  // namespace gyre
