// Detects a run in which no test ran, such as one with a mistyped filter. Most runners exit with 0 then.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

// A line matches if it starts with `start`, and has `count` somewhere. A "@" in either stands for a number.
struct Summary {
  std::string_view start;
  std::string_view count;
  int64_t weight = 1;  // times the number in `count`, or times 1 if it has none
};

// The first row that matches a line counts. Skipped tests have the weight 0.
constexpr Summary kSummaries[] = {
    // Catch2
    {"All tests passed (", "@ test case"},
    {"No tests ran", "", 0},
    {"test cases: ", "@ passed"},
    // cargo
    {"test result: ", "@ passed"},
    // ctest
    {"@% tests passed, ", " out of @"},
    {"No tests were found!!!", "", 0},
    // go test. A binary without tests prints the warning and then PASS.
    {"? ", "[no test files]", 0},
    {"ok  \t", "[no tests to run]", 0},
    {"ok  \t", ""},
    {"PASS", ""},
    {"testing: warning: no tests to run", "", -1},
    // GoogleTest
    {"[  PASSED  ] ", "@ test"},
    // jest and vitest
    {"No test files found, ", "", 0},
    {"No tests found, ", "", 0},
    {"Tests", "@ passed"},
    {"Tests", "@ skipped", 0},
    // JUnit and Maven
    {"[", "@ tests successful "},
    {"[", "] Tests run: @"},
    {"[INFO] No tests to run", "", 0},
    {"OK (@ test", "(@"},
    // minitest, mocha and RSpec
    {"@ runs, ", "@ runs"},
    {"@ passing (", "@ passing"},
    {"@ example", "@ example"},
    // node --test
    {"ℹ pass ", " pass @"},
    {"# pass ", " pass @"},
    // pytest
    {"", "@ passed"},
    {"", "@ xfailed"},
    {"", "@ deselected in ", 0},
    {"", "@ skipped in ", 0},
    {"", "no tests ran in ", 0},
    // unittest
    {"Ran @ test", "Ran @"},
    {"OK (skipped=", "skipped=@", -1},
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

std::optional<int64_t> CountIn(std::string_view line) {
  constexpr size_t kMaxSummaryBytes = 200;
  if (line.size() > kMaxSummaryBytes) return std::nullopt;
  for (const Summary& summary : kSummaries) {
    const std::string_view words =
        summary.count.starts_with('@') ? summary.count.substr(1) : TextBefore(summary.count, "@");
    if (!MatchStart(line, summary.start).has_value() || !Contains(line, words)) continue;
    for (size_t at = 0; at <= line.size(); ++at) {
      if (const auto number = MatchStart(line.substr(at), summary.count)) return *number * summary.weight;
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<int64_t> CountTestsThatRan(Lines lines) {
  std::optional<int64_t> total;
  for (const std::string_view line : lines) {
    if (const std::optional<int64_t> count = CountIn(Trimmed(line))) total = total.value_or(0) + *count;
  }
  return total;
}

}  // namespace gyre::test_output
