// TAP, node --test, jest, vitest and mocha.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

bool IsTapResult(std::string_view line) {
  const std::string_view rest = Trimmed(line).substr(Trimmed(line).starts_with("not ") ? 4 : 0);
  return rest.starts_with("ok ") && rest.size() > 3 && IsDigit(rest[3]);
}

// `section` begins with the line "not ok", which a YAML block may follow.
TestFailure OfTapResult(Lines section) {
  std::string_view test = TextAfter(TextAfter(LineAt(section, 0), "ok "), " ");
  if (test.starts_with("- ")) test.remove_prefix(2);
  test = test.substr(0, test.rfind(" # time="));
  if (LineAt(section, 1) != "---") return WithMessage(test, "");
  const Lines report = section.subspan(0, FindPrefix(section, 0, "..."));
  size_t error = FindPrefix(report, 0, "error: ");
  if (error == report.size()) error = FindPrefix(report, 0, "message: ");
  const std::string_view value = TextAfter(LineAt(report, error), ": ");
  if (value.starts_with('|')) return WithMessage(test, MessageAt(report, error + 1));
  const bool is_quoted = value.size() > 1 && std::string_view("'\"`").contains(value.substr(0, 1));
  return WithMessage(test, is_quoted ? value.substr(1, value.size() - 2) : value);
}

bool IsAnnounced(Lines lines, std::string_view test) {
  return FindPrefix(lines, 0, Concat("# Subtest: ", test)) < lines.size();
}

TestFailure OfJestSection(Lines section) {
  const std::string_view test = TextAfter(LineAt(section, 0), " ");
  const std::string message = MessageAt(section, 1);
  const std::string_view source = LineAt(section, FindPrefix(section, 0, "> "));
  if (!message.starts_with("expect(") || source.empty()) return WithMessage(test, message);
  const std::string values = MessageAt(section, FindPrefix(section, 0, "expect(") + 1);
  return WithSourceLine(test, Trimmed(TextAfter(source, "|")), values);
}

}  // namespace

// node --test prints TAP to a pipe before Node.js 23. The run is complete if it has as many results as its plan.
TestResults ReadTap(Lines lines) {
  TestResults results;
  size_t outermost = 0;
  size_t failed_indent = 0;  // of the last failure, until the result of its parent
  size_t assertions = 0;     // the last failures that are not tests
  const bool has_subtests = IsAnnounced(lines, "");
  for (const Lines section : Sections(lines, IsTapResult)) {
    const size_t indent = IndentOf(section[0]);
    outermost += indent == 0 ? 1 : 0;
    const bool is_parent = indent < failed_indent;
    if (is_parent) failed_indent = indent;
    const std::string lower = absl::AsciiStrToLower(ToAbsl(LineAt(section, 0)));
    if (!lower.starts_with("not ") || lower.contains(" # todo")) continue;
    failed_indent = indent;
    // A parent fails with its subtest. Node.js says whether the parent has another reason.
    const std::string_view type = LineAt(section, FindPrefix(section, 0, "failureType: "));
    TestFailure failure = OfTapResult(section);
    if (is_parent && assertions > 0) {
      results.failures.resize(results.failures.size() + 1 - std::exchange(assertions, 0));
      results.failures.back() = WithMessage(failure.test, std::string(results.failures.back().test));
    } else if (!is_parent || (!type.empty() && !type.contains("subtestsFailed"))) {
      // node-tap and Perl announce each subtest. Its other results are assertions, such as "should be equal".
      const bool is_assertion = indent > 0 && has_subtests && type.empty() && !IsAnnounced(lines, failure.test);
      assertions = is_assertion ? assertions + 1 : 0;
      results.failures.push_back(std::move(failure));
    }
  }
  const std::optional<size_t> planned = SumOfSummaries(
      lines, [](std::string_view line) { return line.starts_with("1.."); },
      [](std::string_view line) { return NumberAfter(line, "1.."); });
  if (planned == outermost && FindPrefix(lines, 0, "Bail out!") == lines.size())
    results.counted = results.failures.size();
  if (FindPrefix(lines, 0, "# duration_ms ") < lines.size()) results.runner = "node";
  return results;
}

TestResults ReadNodeSpec(Lines lines) {
  TestResults results;
  const Lines list = lines.subspan(FindPrefix(lines, 0, "✖ failing tests:"));
  for (const Lines section : Sections(list, [](std::string_view line) { return line.starts_with("✖ "); })) {
    const std::string_view test = TextAfter(section[0], " ");
    if (test != "failing tests:")
      results.failures.push_back(WithMessage(test.substr(0, test.rfind(" (")), MessageAt(section, 1)));
  }
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return line.starts_with("ℹ fail ") || line.starts_with("ℹ cancelled "); },
      [](std::string_view line) { return NumberAfter(TextAfter(line, " "), " "); });
  return results;
}

std::vector<std::string> FilesThatNodeCounts(Lines lines) {
  std::vector<std::string> files;
  if (std::min(FindPrefix(lines, 0, "# duration_ms "), FindPrefix(lines, 0, "ℹ duration_ms ")) == lines.size())
    return files;
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = lines[i];
    const bool has_subtests = i > 0 && IndentOf(lines[i - 1]) > 0;
    const std::string_view name = line.starts_with("ok ")  ? TextAfter(line, " - ")
                                  : line.starts_with("✔ ") ? TextAfter(line.substr(0, line.rfind(" (")), " ")
                                                           : "";
    const bool is_path = (name.starts_with('/') || !name.contains(" ")) && ContainsAny(name, {"/", "spec", "test"});
    const bool is_script = ContainsAny(Concat(name, "\n"), {".js\n", ".cjs\n", ".mjs\n", ".ts\n", ".cts\n", ".mts\n"});
    if (is_path && is_script && !has_subtests) files.emplace_back(name);
  }
  return files;
}

TestResults ReadJest(Lines lines) {
  TestResults results;
  // A long run repeats all its failures at the end.
  const size_t repeated = FindPrefix(lines, 0, "Summary of all failing tests");
  const auto is_heading = [](std::string_view line) { return line.starts_with("  ● "); };
  for (const Lines section : Sections(lines.subspan(repeated < lines.size() ? repeated : 0), is_heading)) {
    TestFailure failure = OfJestSection(section);
    // A test has one section for each of its errors.
    const bool is_same = !results.failures.empty() && results.failures.back().test == failure.test;
    if (!is_same && failure.test != "Console") results.failures.push_back(std::move(failure));
  }
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return line.starts_with("Tests: "); },
      [](std::string_view line) { return NumberBefore(line, "failed"); });
  // After a bail, the line ends with "1 of 3 total".
  results.extent = ExtentOf(
      lines, [](std::string_view line) { return line.starts_with("Test Suites: "); },
      [](std::string_view line) { return !line.contains(" of "); });
  return results;
}

TestResults ReadVitest(Lines lines) {
  TestResults results;
  // Version 2 puts the name of a workspace's project between the two spaces: " FAIL |shop|  a.test.js".
  const auto is_heading = [](std::string_view line) {
    return line.starts_with(" FAIL  ") || line.starts_with(" FAIL |");
  };
  const Lines list =
      lines.subspan(FindLine(lines, 0, [](std::string_view line) { return line.contains("⎯ Failed "); }));
  const std::vector<Lines> sections = Sections(list, is_heading);
  results.failures.resize(sections.size());
  std::string_view message;
  // Tests with the same error share one message, which follows the last of them.
  for (size_t i = sections.size(); i-- > 0;) {
    if (sections[i].size() > 1) message = LineAt(sections[i], 1);
    const std::string name = absl::StrReplaceAll(ToAbsl(Trimmed(TextAfter(sections[i][0], "FAIL"))), {{"|  ", "| "}});
    results.failures[i] = WithMessage(name, message);
  }
  // "Errors" counts exceptions outside of any test.
  results.counted = SumOfSummaries(
      lines,
      [](std::string_view line) {
        return Trimmed(line).starts_with("Tests  ") || Trimmed(line).starts_with("Errors  ");
      },
      [](std::string_view line) { return NumberBefore(line, "failed") + NumberBefore(line, "error"); });
  // After a bail, vitest reports the remaining tests as skipped, or only in the total.
  results.extent = ExtentOf(
      lines,
      [](std::string_view line) {
        return Trimmed(line).starts_with("Tests  ") || Trimmed(line).starts_with("Test Files  ");
      },
      [](std::string_view line) {
        return NumberBefore(line, "failed") + NumberBefore(line, "passed") == NumberAfter(line, "(");
      });
  return results;
}

TestResults ReadMocha(Lines lines) {
  TestResults results;
  const auto is_count = [](std::string_view line) { return line.ends_with(" failing") && IsDigit(Trimmed(line)[0]); };
  const auto is_heading = [](std::string_view line) { return IndentOf(line) == 2 && IsNumbered(line); };
  for (const Lines section : Sections(lines.subspan(FindLine(lines, 0, is_count)), is_heading)) {
    // The title has a line for each enclosing describe(), and ends with a colon.
    size_t i = 0;
    std::string test(TextAfter(section[0], ") "));
    while (!test.ends_with(':') && !LineAt(section, i + 1).empty()) test += Concat(" ", LineAt(section, ++i));
    if (test.ends_with(':')) test.pop_back();
    results.failures.push_back(WithMessage(test, MessageAt(section, i + 1)));
    // The title of a failed hook names a test, and the remaining tests of its suite do not run.
    if (test.contains("\" hook")) results.extent = SuiteExtent::kPart;
  }
  results.counted =
      SumOfSummaries(lines, is_count, [](std::string_view line) { return NumberBefore(line, "failing"); });
  return results;
}

}  // namespace gyre::test_output
