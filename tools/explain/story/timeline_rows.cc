#include "tools/explain/story/timeline_rows.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "tools/base/console.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/words/layout.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr uint32_t kMaxCallIndent = 5;
constexpr size_t kMaxLinesOfText = 3;
// In a short report.
constexpr size_t kRequestColumns = 80;
constexpr size_t kResponseColumns = 50;
constexpr size_t kOtherColumns = 170;

size_t LinesIn(const std::string& text) { return static_cast<size_t>(std::ranges::count(text, '\n')); }

std::string SenderOf(const ReportEvent& event) {
  return event.connection == 0 ? event.text : Concat(event.text, " #", event.connection);
}

// If the cut would lose `value`, the second half of the result begins shortly before it.
std::string ShortenedAround(const std::string& text, std::string_view value, size_t columns) {
  std::string start = Shortened(text, columns);
  const size_t at = text.find(value);
  if (at == std::string::npos || start.contains(value)) return start;
  const size_t word = std::min(text.find(' ', at - std::min(at, columns / 8)), at);
  return Concat(Shortened(text, columns / 2), Shortened(text.substr(word), columns / 2));
}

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
  const char* const mark = event.novelty > 0 ? "+ " : is_sent || event.kind == Kind::kLog ? "  " : "";
  const std::string head = Concat(prefix, mark, SenderOf(event));
  const std::string fate = after("  ", event.fate);
  const std::string row = Concat(head, after(is_sent ? "  " : " ", event.body), after("  => ", event.response), fate);
  if (WidthOf(row) <= kTerminalColumns) return Concat(row, "\n", below(event.note), below(after("at ", event.source)));
  return Concat(head, fate, "\n", below(event.body), below(after("=> ", event.response)), below(event.note),
                below(after("at ", event.source)));
}

// The row already has the time, so a short report drops the start of a line up to its "12:30:05.123".
std::string WithoutTimestamp(const std::string& line) {
  constexpr size_t kMaxPrefix = 32;
  for (size_t i = 2; i < kMaxPrefix && i + 5 < line.size(); ++i) {
    const auto is_digit = [&](size_t at) { return absl::ascii_isdigit(static_cast<unsigned char>(line[at])); };
    if (line[i] != ':' || line[i + 3] != ':' || !is_digit(i - 1) || !is_digit(i + 2) || !is_digit(i + 5)) continue;
    const size_t rest = line.find_first_not_of(' ', line.find(' ', i));
    return rest == std::string::npos ? line : line.substr(rest);
  }
  return line;
}

// A long log line often ends with its error.
std::string WithoutMiddle(const std::string& line) {
  if (line.size() <= kOtherColumns) return line;
  const size_t tail = std::min(line.find(' ', line.size() - kOtherColumns / 2), line.size());
  return Shortened(line, kOtherColumns - (line.size() - tail)) + line.substr(tail);
}

std::string ShortTextOf(const ReportEvent& event, std::string_view value) {
  using Kind = ReportEvent::Kind;
  if (event.kind == Kind::kCall) {
    return Concat(SenderOf(event), "  ", ShortenedAround(event.body, value, kRequestColumns), " => ",
                  ShortenedAround(event.response, value, kResponseColumns), event.tags);
  }
  if (event.kind == Kind::kFault) return Concat(event.text, " ", Shortened(event.body, kResponseColumns));
  const std::string body = event.kind == Kind::kLog ? WithShortIds(WithoutTimestamp(event.body)) : event.body;
  return Concat(event.text, event.kind == Kind::kMessage ? "  " : " ",
                event.kind == Kind::kLog ? WithoutMiddle(body) : ShortenedAround(body, value, kOtherColumns),
                event.tags);
}

struct ShortRow {
  const ReportEvent* event = nullptr;
  std::string text;
  std::string source;  // formatted; shown only once
  std::string shape;
  double relevance = 0;
  bool is_chosen = false;
  ShortRow* request = nullptr;  // of a reply
};

ShortRow ShortRowOf(const ReportEvent& event, char mark, std::string_view value, size_t time_width) {
  const std::string time = RoundedTime(event.time);
  std::string prefix = Concat(std::string(4 + time_width - std::min(time_width, time.size()), ' '), time, "   ");
  prefix[prefix.size() - 2] = mark;
  const std::string indent(prefix.size() + 2, ' ');
  const std::string text = ShortTextOf(event, value) + (mark == '-' ? " (only in the passing run)" : "");
  const bool is_required = event.kind == ReportEvent::Kind::kFault;
  constexpr size_t kWordsOfShape = 5;
  return {&event, Folded(prefix, text, kTerminalColumns),
          event.source.empty() ? "" : Folded(indent + "at ", event.source, kTerminalColumns),
          ShapeOfText(text, kWordsOfShape), is_required ? relevance::kRequired : event.relevance};
}

// Each row that is chosen lowers the relevance of similar rows, and of the others from the same step of its node.
void ChooseRows(size_t max_lines, std::vector<ShortRow>* rows) {
  constexpr double kKeptOfSameStep = 0.7;
  std::set<std::string> sources;
  const auto cost = [&](const ShortRow& row) {
    return LinesIn(row.text) + (sources.contains(row.source) ? 0 : LinesIn(row.source)) +
           (row.request == nullptr || row.request->is_chosen ? 0 : LinesIn(row.request->text));
  };
  for (ShortRow& row : *rows) {
    for (ShortRow& other : *rows) {
      if (row.event->request == std::pair(other.event->time, other.event->body)) row.request = &other;
    }
  }
  for (;;) {
    ShortRow* best = nullptr;
    for (ShortRow& row : *rows) {
      if (!row.is_chosen && cost(row) <= max_lines && (best == nullptr || row.relevance > best->relevance)) best = &row;
    }
    if (best == nullptr) return;
    best->is_chosen = true;
    max_lines -= cost(*best);
    if (best->request != nullptr) best->request->is_chosen = true;
    sources.insert(best->source);
    for (ShortRow& row : *rows) {
      const bool is_fault = row.event->kind == ReportEvent::Kind::kFault;
      if (row.shape == best->shape || (!row.source.empty() && row.source == best->source)) row.relevance /= 2;
      if (row.event->text == best->event->text && (is_fault || row.event->time == best->event->time)) {
        row.relevance *= kKeptOfSameStep;
      }
    }
  }
}

}  // namespace

std::string TimelineRows(const std::vector<ReportEvent>& events) {
  std::string text;
  std::string source;
  for (ReportEvent event : events) {
    if (std::exchange(source, event.source) == event.source) event.source.clear();
    text += Row(event, ReportTime(events.back().time).size());
  }
  return text;
}

void ShortenCalls(std::string_view value, std::vector<ReportEvent>* events) {
  for (ReportEvent& event : *events) {
    if (event.kind != ReportEvent::Kind::kCall) continue;
    const std::string indent(
        13 + ReportTime(events->back().time).size() + size_t{2} * std::min(event.depth, kMaxCallIndent), ' ');
    for (std::string* text : {&event.body, &event.response}) {
      const std::string whole = *text;
      size_t columns = kMaxLinesOfText * (kTerminalColumns - indent.size());
      do {
        *text = ShortenedAround(whole, value, columns);
        columns -= columns / 8;
      } while (LinesIn(Folded(indent, *text, kTerminalColumns)) > kMaxLinesOfText);
    }
  }
}

std::string ShortTimelineRows(const std::vector<ReportEvent>& events, const std::vector<ReportEvent>& missing,
                              std::string_view value, size_t max_lines) {
  if (events.empty()) return "";
  const size_t width = RoundedTime(events.back().time).size();
  std::vector<ShortRow> rows;
  rows.reserve(events.size() + missing.size());
  for (const ReportEvent& event : events) {
    rows.push_back(ShortRowOf(event, event.novelty > 0 ? '+' : ' ', value, width));
  }
  // The first difference matters most, because the others follow from it.
  for (const ReportEvent& event : missing) {
    rows.push_back(ShortRowOf(event, '-', value, width));
    if (&event == missing.data()) rows.back().relevance = relevance::kWarning;
  }
  std::ranges::stable_sort(rows, {}, [](const ShortRow& row) { return row.event->time; });
  ChooseRows(max_lines, &rows);
  std::string text;
  std::set<std::string> sources;
  for (const ShortRow& row : rows) {
    if (row.is_chosen) text += Concat(row.text, sources.insert(row.source).second ? row.source : "");
  }
  return text;
}

std::string InOneLine(const ReportEvent& event) {
  ReportEvent plain = event;
  plain.connection = 0;
  return Concat(ShortTextOf(plain, ""), event.source.empty() ? "" : "  at ", event.source);
}

}  // namespace gyre
