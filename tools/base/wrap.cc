#include "tools/base/wrap.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"

namespace gyre {
namespace {

bool IsUnit(std::string_view word) {
  constexpr std::string_view kUnits[] = {"s", "ms", "µs", "ns", "B", "kB", "MB", "GB"};
  const std::string_view bare = word.substr(0, word.find_first_of(",.:;)"));
  return std::find(std::begin(kUnits), std::end(kUnits), bare) != std::end(kUnits);
}

// A number with its unit counts as one word, and so does a command in backquotes.
std::vector<std::string> WordsToWrap(std::string_view text) {
  std::vector<std::string> words;
  constexpr size_t kMaxCommand = 60;
  bool follows_number = false;
  for (const absl::string_view word : absl::StrSplit(ToAbsl(text), ' ')) {
    const size_t to_quote = text.substr(static_cast<size_t>(word.data() - text.data())).find('`');
    const bool is_quoted = !words.empty() && std::ranges::count(words.back(), '`') % 2 == 1 && to_quote < kMaxCommand;
    if (is_quoted || (follows_number && IsUnit(ToStd(word)))) {
      words.back() += Concat(" ", ToStd(word));
    } else {
      words.emplace_back(word);
    }
    follows_number = !word.empty() && absl::ascii_isdigit(word.back());
  }
  return words;
}

// Matches "Replay: gyre replay" and "Again: MODE=bad build/gyre test", but not "Hint: gyre does not".
bool HasCommand(std::string_view line) {
  constexpr std::string_view kCommands[] = {"bisect", "check",   "diff",   "doc",   "doctor", "explain", "help",
                                            "images", "journal", "merge",  "new",   "plot",   "replay",  "run",
                                            "save",   "serve",   "shrink", "sweep", "test"};
  constexpr std::string_view kName = "gyre ";
  for (size_t at = line.find(kName); at != std::string_view::npos; at = line.find(kName, at + 1)) {
    const std::string_view rest = line.substr(at + kName.size());
    const std::string_view word = rest.substr(0, rest.find_first_of(" \x1b"));
    const bool is_quoted = std::count(line.begin(), line.begin() + at, '`') % 2 == 1;
    if (!is_quoted && std::find(std::begin(kCommands), std::end(kCommands), word) != std::end(kCommands)) return true;
  }
  return false;
}

std::string WrapLine(std::string_view line, size_t columns, bool is_terminal) {
  // A terminal would break these lines inside a word.
  const bool is_numbered = line.find(". **") <= 2;
  if (is_terminal && (is_numbered || line.starts_with("# ") || line.starts_with("seed "))) {
    const size_t label = line.find(' ') + 1;
    return Hanging(line.substr(0, label), line.substr(label), columns);
  }
  size_t indent = std::min(line.find_first_not_of(' '), line.size());
  const std::string_view text = line.substr(indent);
  const bool is_data = text.starts_with('{') || line.starts_with('#') || text.starts_with('|');
  if (line.size() <= columns || is_data || text.contains("  ") || HasCommand(text)) {
    return std::string(line);
  }
  if (text.starts_with("- ")) indent += 2;
  return Hanging(line.substr(0, indent), line.substr(indent), columns);
}

}  // namespace

std::string Hanging(std::string_view label, std::string_view text, size_t columns) {
  const size_t indent = WidthOf(WithoutColors(label));
  std::string out(label);
  size_t column = indent;
  bool is_first = true;
  for (const std::string& word : WordsToWrap(text)) {
    const size_t width = WidthOf(WithoutColors(word));
    if (!is_first && column + 1 + width > columns) {
      out.append("\n").append(indent, ' ');
      column = indent;
    } else if (!is_first) {
      out.push_back(' ');
      ++column;
    }
    out += word;
    column += width;
    is_first = false;
  }
  return out;
}

std::string WrapProse(std::string_view text, size_t columns, bool is_terminal) {
  std::string out;
  bool is_fenced = false;
  bool may_be_code = false;  // in Markdown, an indented code block begins after an empty line
  for (const absl::string_view each : absl::StrSplit(ToAbsl(text), '\n')) {
    const std::string_view line = ToStd(each);
    if (line.starts_with("```")) is_fenced = !is_fenced;
    const bool is_code = may_be_code && line.starts_with("    ");
    may_be_code = is_code || line.empty();
    const bool is_quoted = is_fenced || is_code || line.starts_with("      ");
    out += is_quoted ? std::string(line) : WrapLine(line, columns, is_terminal);
    out.push_back('\n');
  }
  out.pop_back();
  return out;
}

}  // namespace gyre
