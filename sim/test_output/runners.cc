// A signature must be equal for two runs with the same bug, and differ for two assertions of one test. A message that
// the test's author wrote does both, once its numbers are masked. A generated message such as "assert 3 == 4" has
// nothing but values, so the source line takes its place where the runner prints one.
#include "sim/test_output/runners.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"

namespace gyre::test_output {
namespace {

constexpr size_t kMaxMessageLines = 4;
constexpr std::string_view kDigits = "0123456789";

bool IsAlphanumeric(char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)); }

size_t NumberOf(std::string_view digits) {
  size_t number = 0;
  return absl::SimpleAtoi(ToAbsl(digits), &number) ? number : 0;
}

}  // namespace

std::vector<std::string_view> SplitLines(std::string_view text) {
  std::vector<std::string_view> lines;
  for (const absl::string_view line : absl::StrSplit(ToAbsl(text), '\n')) {
    lines.push_back(ToStd(line).substr(0, absl::StripTrailingAsciiWhitespace(line).size()));
  }
  return lines;
}

std::string_view Trimmed(std::string_view line) { return ToStd(absl::StripAsciiWhitespace(ToAbsl(line))); }

bool ContainsAny(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::any_of(parts.begin(), parts.end(), [&](std::string_view part) { return text.contains(part); });
}

bool IsNumbered(std::string_view line) {
  const std::string_view text = Trimmed(line);
  const size_t end = std::min(text.find_first_not_of(kDigits), text.size());
  return end > 0 && text.substr(end).starts_with(") ");
}

std::string_view TextBefore(std::string_view text, std::string_view mark) { return text.substr(0, text.find(mark)); }
std::string_view TextAfter(std::string_view text, std::string_view mark) {
  return text.contains(mark) ? text.substr(text.find(mark) + mark.size()) : text;
}

size_t NumberBefore(std::string_view text, std::string_view word) {
  const std::string mark = Concat(" ", word);
  if (!text.contains(mark)) return 0;
  const std::string_view before = TextBefore(text, mark);
  return NumberOf(before.substr(before.find_last_not_of(kDigits) + 1));
}

size_t NumberAfter(std::string_view text, std::string_view mark) {
  const std::string_view after = text.contains(mark) ? Trimmed(TextAfter(text, mark)) : "";
  return NumberOf(after.substr(0, after.find_first_not_of(kDigits)));
}

size_t FindLine(Lines lines, size_t from, LineTest matches) {
  while (from < lines.size() && !matches(lines[from])) ++from;
  return std::min(from, lines.size());
}

size_t FindPrefix(Lines lines, size_t from, std::string_view prefix) {
  return FindLine(lines, from, [&](std::string_view line) { return Trimmed(line).starts_with(prefix); });
}

std::string_view LineAt(Lines lines, size_t index) { return index < lines.size() ? Trimmed(lines[index]) : ""; }

std::vector<Lines> Sections(Lines lines, LineTest is_heading) {
  std::vector<Lines> sections;
  for (size_t begin = FindLine(lines, 0, is_heading); begin < lines.size(); begin += sections.back().size()) {
    sections.push_back(lines.subspan(begin, FindLine(lines, begin + 1, is_heading) - begin));
  }
  return sections;
}

std::optional<size_t> SumOfSummaries(Lines lines, LineTest is_summary,
                                     absl::FunctionRef<size_t(std::string_view line)> count, size_t starts) {
  size_t summaries = 0;
  size_t sum = 0;
  for (const std::string_view line : lines) {
    if (!is_summary(line)) continue;
    ++summaries;
    sum += count(line);
  }
  return summaries >= std::max<size_t>(starts, 1) ? std::optional(sum) : std::nullopt;
}

SuiteExtent ExtentOf(Lines lines, LineTest is_summary, LineTest is_whole) {
  SuiteExtent extent = SuiteExtent::kNotCounted;
  for (const std::string_view line : lines) {
    if (!is_summary(line)) continue;
    if (!is_whole(line)) return SuiteExtent::kPart;
    extent = SuiteExtent::kAll;
  }
  return extent;
}

std::string MaskValues(std::string_view text) {
  const bool compares = ContainsAny(text, {" == ", " != ", "!==", "xpected", "want ", "want: "});
  std::string masked;
  for (size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    const char first = text[begin];
    end = begin + 1;
    while (IsAlphanumeric(first) && end < text.size() && IsAlphanumeric(text[end])) ++end;
    const std::string_view word = text.substr(begin, end - begin);
    bool is_value = std::any_of(word.begin(), word.end(), IsDigit);
    if (compares && std::string_view("\"'<").contains(first) && (begin == 0 || !IsAlphanumeric(text[begin - 1]))) {
      const size_t close = text.find(first == '<' ? '>' : first, end);
      is_value = close != std::string_view::npos;
      if (is_value) end = close + 1;
    }
    if (!is_value) {
      masked += word;
      continue;
    }
    const size_t previous = masked.find_last_not_of(" ,.-");
    if (previous != std::string::npos && masked[previous] == '#') masked.resize(previous);
    masked.push_back('#');
  }
  return masked;
}

TestFailure WithMessage(std::string_view test, std::string_view message) {
  return {std::string(test), std::string(message), MaskValues(message)};
}

TestFailure WithSourceLine(std::string_view test, std::string_view source, std::string_view values) {
  return {std::string(test), values.empty() ? std::string(source) : Concat(source, " (", values, ")"),
          std::string(source)};
}

std::string MessageAt(Lines lines, size_t from) {
  std::vector<std::string> parts;
  for (size_t i = from; i < lines.size() && parts.size() < kMaxMessageLines; ++i) {
    const std::string_view line = Trimmed(lines[i]);
    if (line.empty()) continue;
    const bool is_diff = line.starts_with("+ ") || line.starts_with("--- ") || line.contains(" | ");
    if (line.starts_with("at ") || line.starts_with("code: ") || is_diff) break;
    parts.emplace_back(line);
    // Node.js and jest leave a blank line between the message and the values.
    const bool goes_on = line.ends_with(':') || line.starts_with("expect(") || !LineAt(lines, i + 1).empty();
    if (!goes_on) break;
  }
  return absl::StrJoin(parts, " ");
}

}  // namespace gyre::test_output
