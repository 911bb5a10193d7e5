// The console output of JUnit's own runners, of Maven and of Gradle.
#include <algorithm>
#include <string>

#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

// AssertJ puts its message below the name of the exception.
std::string JavaMessageAt(Lines lines, size_t index) {
  return LineAt(lines, index).ends_with(':') ? MessageAt(lines, index) : std::string(LineAt(lines, index));
}

}  // namespace

TestResults ReadJunit4(Lines lines) {
  TestResults results;
  const size_t list = FindLine(
      lines, 0, [](std::string_view line) { return line.starts_with("There w") && line.contains(" failure"); });
  for (const Lines section :
       Sections(lines.subspan(list), [](std::string_view line) { return IndentOf(line) == 0 && IsNumbered(line); })) {
    results.failures.push_back(WithMessage(TextAfter(section[0], ") "), JavaMessageAt(section, 1)));
  }
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return line.starts_with("Tests run: "); },
      [](std::string_view line) { return NumberAfter(line, "Failures:"); });
  return results;
}

TestResults ReadJunit5(Lines lines) {
  TestResults results;
  const auto is_heading = [](std::string_view line) { return line.starts_with("  JUnit "); };
  for (const Lines section : Sections(lines.subspan(FindPrefix(lines, 0, "Failures (")), is_heading)) {
    const std::string message = JavaMessageAt(section, FindPrefix(section, 0, "=> "));
    results.failures.push_back(WithMessage(TextAfter(LineAt(section, 0), ":"), TextAfter(message, "=> ")));
  }
  results.counted = SumOfSummaries(
      lines,
      [](std::string_view line) {
        return line.starts_with('[') && ContainsAny(line, {" tests failed ", " containers failed "});
      },
      [](std::string_view line) { return NumberAfter(line, "["); });
  const auto tests = [&](std::string_view state) {
    const auto has_state = [&](std::string_view line) { return line.contains(Concat(" tests ", state, " ")); };
    return NumberAfter(LineAt(lines, FindLine(lines, 0, has_state)), "[");
  };
  results.extent = tests("started") == tests("found") ? SuiteExtent::kAll : SuiteExtent::kPart;
  return results;
}

TestResults ReadMaven(Lines lines) {
  TestResults results;
  const auto is_heading = [](std::string_view line) { return ContainsAny(line, {"<<< FAILURE!", "<<< ERROR!"}); };
  for (const Lines section : Sections(lines, is_heading)) {
    if (section[0].contains("Tests run: ")) continue;
    const std::string_view test = TextBefore(TextBefore(TextAfter(section[0], "[ERROR] "), "Time elapsed"), " -- ");
    results.failures.push_back(WithMessage(Trimmed(test), JavaMessageAt(section, 1)));
  }
  const auto has_crashed = [](std::string_view line) { return line.contains("The forked VM terminated"); };
  if (std::ranges::any_of(lines, has_crashed)) return results;
  // The line of a single class also has its time.
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return line.contains("Tests run: ") && !line.contains("Time elapsed"); },
      [](std::string_view line) { return NumberAfter(line, "Failures:") + NumberAfter(line, "Errors:"); });
  return results;
}

TestResults ReadGradle(Lines lines) {
  TestResults results;
  const auto is_heading = [](std::string_view line) {
    return IndentOf(line) == 0 && !line.starts_with('>') && line.contains(" > ") && line.ends_with(" FAILED");
  };
  for (const Lines section : Sections(lines, is_heading)) {
    results.failures.push_back(WithMessage(TextBefore(section[0], " FAILED"), JavaMessageAt(section, 1)));
  }
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return ContainsAny(line, {" test completed, ", " tests completed, "}); },
      [](std::string_view line) { return NumberBefore(line, "failed"); });
  return results;
}

}  // namespace gyre::test_output
