#include "tools/explain/story/markdown.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "checkers/user_call.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/pause_story.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/tellers.h"
#include "tools/explain/words/layout.h"
#include "tools/resolve/run_options.h"
#include "tools/trace/traffic.h"

namespace gyre {
namespace {

constexpr size_t kMostTraffic = 20;  // lines
constexpr uint32_t kMaxCallIndent = 5;

std::string Row(const ReportEvent& event, size_t time_width) {
  using Kind = ReportEvent::Kind;
  constexpr size_t kMinIndent = 5;  // stays inside the Markdown code block
  const bool is_sent = event.kind == Kind::kMessage || event.kind == Kind::kCall;
  const std::string time = ReportTime(event.time);
  const std::string prefix = Concat(std::string(4 + time_width - std::min(time_width, time.size()), ' '), time, "  ",
                                    std::string(size_t{2} * std::min(event.depth, kMaxCallIndent), ' '));
  const auto below = [&](const std::string& text) {
    size_t indent = prefix.size() + 4;
    // Indent less if that keeps the text on one line.
    if (event.kind != Kind::kCall && WidthOf(text) + kMinIndent <= kTerminalColumns) {
      indent = std::min(indent, kTerminalColumns - WidthOf(text));
    }
    return text.empty() ? "" : Folded(std::string(indent, ' '), text, kTerminalColumns);
  };
  const auto after = [](const char* gap, const std::string& text) { return text.empty() ? "" : gap + text; };
  const char* const mark = event.is_blamed ? "* " : is_sent || event.kind == Kind::kLog ? "  " : "";
  const std::string head = Concat(prefix, mark, event.text);
  const std::string fate = after("  ", event.fate);
  const std::string row = Concat(head, after(is_sent ? "  " : " ", event.body), after("  => ", event.response), fate);
  if (WidthOf(row) <= kTerminalColumns) return Concat(row, "\n", below(event.note));
  return Concat(head, fate, "\n", below(event.body), below(after("=> ", event.response)), below(event.note));
}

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
  const std::optional<AnomalyWords> words =
      WordsOf({story.kind, story.witness}, evidence.history(), evidence.options(), OpPositions::kOmitted);
  if (!words.has_value() || !words->steps.empty() || story.witness.Find("why") != nullptr) return false;
  if (AsSentence(words->what.text) != story.headline.text) return false;
  if (!words->how.empty() && (!ShowsSummary(story) || story.why != SummaryOf(*words))) return false;
  return std::ranges::all_of(OperationsOf(story.witness), [&](const NamedOperation& named) {
    const Json holder = Json::ObjectOf({{"op", named.position}});
    return NamesOperation(evidence, holder, "op") && IsMoment(OperationIn(evidence, holder, "op"), story, evidence);
  });
}

std::string Timeline(const Story& story, const Evidence& evidence) {
  std::vector<ReportEvent> events = ReportEventsOf(story, evidence);
  EraseToldOperations(story, evidence, &events);
  std::string text;
  for (const ReportEvent& event : events) text += Row(event, ReportTime(events.back().time).size());
  return text;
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

}  // namespace

std::string EscapeForMarkdown(std::string_view text) {
  std::string escaped;
  for (size_t i = 0; i < text.size(); ++i) escaped.append(IsMarkup(text, i) ? "\\" : "").push_back(text[i]);
  return escaped;
}

std::string ToMarkdown(const Story& story, const Evidence& evidence, std::string_view directory) {
  const RunConfig& config = evidence.config();
  std::string text = Concat("# ", EscapeForMarkdown(story.headline.text), "\n\n");
  if (!story.printed.empty()) text += Concat(Indented(story.printed), "\n");
  const CauseWords cause = CauseWordsOf(story);
  if (ShowsSummary(story)) text += Concat(SummaryInMarkdown(story.why), "\n");
  if (story.cause.has_value()) text += NeededFaultsInWords(*story.cause);
  if (!cause.label.empty()) {
    text += Concat("**", cause.label, ":** ", EscapeForMarkdown(cause.why), "\n\n", EscapeForMarkdown(cause.evidence),
                   "\n\n");
  }
  const size_t servers = ServerNames(config.nodes).size();
  text += Concat("Workload ", config.workload, ", ", servers, servers == 1 ? " node" : " nodes",
                 ", seed ", ToString(SeedOf(config)), ": ", story.kind, ".\n\n");
  for (size_t i = 0; i < story.moments.size() && story.moments.size() > 1; ++i) {
    const Moment& moment = story.moments[i];
    text += absl::StrFormat("%d. **%.3f s**  %s\n", i + 1, static_cast<double>(moment.time.ns()) / 1e9,
                            EscapeForMarkdown(moment.text));
  }
  if (!story.faults_note.empty()) text += Concat(story.moments.size() > 1 ? "\n" : "", story.faults_note, "\n");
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
  text += Concat("    ", ProgramName(), " replay ", RunWord(std::string(directory)), "\n");
  text += "\nTo try a fix, rebuild the program or its image, and replay. A pass exits with 0.\n";
  if (!RepeatsStory(story, evidence)) text += Concat("\n## What the checker says\n\n", Indented(story.reason));
  return text;
}

}  // namespace gyre
