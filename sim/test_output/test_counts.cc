// Detects a run in which no test ran, such as one with a mistyped filter. Most runners exit with 0 then.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

// A line matches if it starts with `start`, and has `count` somewhere. A "@" in either stands for a number.
struct Summary {
  std::string_view start;
  std::string_view count;
  int64_t weight = 1;             // times the number in `count`, or times 1 if it has none
  std::string_view skipped = {};  // the word after a number to subtract
};

// The first row that matches a line counts. Skipped tests have the weight 0.
constexpr Summary kSummaries[] = {
    // Catch2
    {"All tests passed (", "@ test case"},
    {"No tests ran", "", 0},
    {"test cases: ", "@ passed"},
    {"test cases: ", "@ skipped", 0},
    // cargo
    {"test result: ", "@ passed"},
    // go test. A binary without tests prints the warning and then PASS.
    {"? ", "[no test files]", 0},
    {"ok  \t", "[no tests to run]", 0},
    {"ok  \t", ""},
    {"PASS", ""},
    {"testing: warning: no tests to run", "", -1},
    // JUnit
    {"[", "@ tests successful "},
    {"OK (@ test", "(@"},
    // minitest, mocha and RSpec
    {"@ runs, ", "@ runs", 1, "skips"},
    {"@ passing (", "@ passing"},
    {"@ example", "@ example", 1, "pending"},
    // node --test
    {"ℹ pass ", " pass @"},
    {"# pass ", " pass @"},
};

// ctest, GoogleTest, jest, vitest, Maven and pytest, if a launcher that embeds them has prevented their report.
constexpr Summary kSummariesWithoutReport[] = {
    {"@% tests passed, ", " out of @"},
    {"No tests were found!!!", "", 0},
    {"[  PASSED  ] ", "@ test"},
    {"No test files found, ", "", 0},
    {"No tests found, ", "", 0},
    {"[", "] Tests run: @"},
    {"[INFO] No tests to run", "", 0},
    {"", "@ passed"},
    {"", "@ xfailed"},
    {"Tests", "@ skipped", 0},
    {"", "@ deselected in ", 0},
    {"", "@ skipped in ", 0},
    {"", "no tests ran in ", 0},
};

// The number at the "@" of the pattern if the text begins with the pattern; 1 if the pattern has no "@".
std::optional<int64_t> MatchStart(std::string_view text, std::string_view pattern) {
  constexpr size_t kMaxDigits = 9;
  const std::string_view before = TextBefore(pattern, "@");
  if (!text.starts_with(before)) return std::nullopt;
  if (before == pattern) return 1;
  text.remove_prefix(before.size());
  const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  if (digits == 0 || digits > kMaxDigits || !text.substr(digits).starts_with(TextAfter(pattern, "@"))) {
    return std::nullopt;
  }
  return static_cast<int64_t>(NumberAfter(text, ""));
}

std::optional<int64_t> CountIn(std::string_view line, absl::Span<const Summary> summaries) {
  constexpr size_t kMaxSummaryBytes = 200;
  if (line.size() > kMaxSummaryBytes) return std::nullopt;
  for (const Summary& summary : summaries) {
    const std::string_view words =
        summary.count.starts_with('@') ? summary.count.substr(1) : TextBefore(summary.count, "@");
    if (!MatchStart(line, summary.start).has_value() || !line.contains(words)) continue;
    for (size_t at = 0; at <= line.size(); ++at) {
      const std::optional<int64_t> number = MatchStart(line.substr(at), summary.count);
      if (!number.has_value()) continue;
      const size_t skipped = summary.skipped.empty() ? 0 : NumberBefore(line, summary.skipped);
      return *number * summary.weight - static_cast<int64_t>(std::min(skipped, static_cast<size_t>(*number)));
    }
  }
  return std::nullopt;
}

// unittest counts a skipped class among the skips, but not among the tests that ran. Its progress shows a pass then.
std::optional<int64_t> CountOfUnittest(Lines lines, size_t at, bool has_pass) {
  const std::optional<int64_t> ran = MatchStart(lines[at], "Ran @ test");
  if (!ran.has_value()) return std::nullopt;
  return *ran > 0 && (has_pass || std::cmp_greater(*ran, NumberAfter(LineAt(lines, at + 2), "skipped="))) ? *ran : 0;
}

}  // namespace

std::optional<int64_t> CountTestsThatRan(Lines lines, bool has_reports) {
  std::optional<int64_t> total;
  bool has_pass = false;
  bool has_go_pass = false;
  bool has_go_skip = false;
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = Trimmed(lines[i]);
    const bool is_progress = line.contains(".") && line.find_first_not_of(".sx") == std::string_view::npos;
    has_pass = has_pass || is_progress || line == "ok" || line.ends_with("... ok");
    has_go_pass = has_go_pass || line.contains("--- PASS: ");
    has_go_skip = has_go_skip || line.starts_with("--- SKIP: ");
    std::optional<int64_t> count = line.starts_with("PASS ") ? std::nullopt : CountIn(line, kSummaries);
    if (has_go_skip && !has_go_pass && (line == "PASS" || line.starts_with("ok  \t"))) count = 0;
    if (!count.has_value()) count = CountOfUnittest(lines, i, has_pass);
    if (!count.has_value() && !has_reports) count = CountIn(line, kSummariesWithoutReport);
    if (count.has_value()) total = total.value_or(0) + *count;
  }
  return has_go_pass ? std::max<int64_t>(total.value_or(0), 1) : total;
}

}  // namespace gyre::test_output
