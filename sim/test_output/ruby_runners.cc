// minitest and RSpec.
#include <string>

#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {

TestResults ReadMinitest(Lines lines) {
  TestResults results;
  const auto is_heading = [](std::string_view line) {
    const std::string_view heading = IsNumbered(line) ? TextAfter(line, ") ") : line;  // Rails leaves the number out
    return heading == "Failure:" || heading == "Error:";
  };
  for (const Lines section : Sections(lines, is_heading)) {
    std::string_view test = TextBefore(LineAt(section, 1), " [");
    if (!test.contains("#test_")) continue;
    if (test.ends_with(':')) test.remove_suffix(1);
    const bool is_error = section[0].ends_with("Error:");
    results.failures.push_back(WithMessage(test, is_error ? std::string(LineAt(section, 2)) : MessageAt(section, 2)));
  }
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return line.contains(" runs, ") && line.contains(" assertions, "); },
      [](std::string_view line) { return NumberBefore(line, "failures") + NumberBefore(line, "errors"); });
  return results;
}

TestResults ReadRspec(Lines lines) {
  constexpr std::string_view kSource = "Failure/Error: ";
  TestResults results;
  const Lines list = lines.subspan(FindLine(lines, 0, [](std::string_view line) { return line == "Failures:"; }));
  for (const Lines section :
       Sections(list, [](std::string_view line) { return IndentOf(line) == 2 && IsNumbered(line); })) {
    const size_t source = FindPrefix(section, 0, kSource);
    const Lines message = section.subspan(0, FindPrefix(section, source, "# "));
    const std::string_view test = TextAfter(section[0], ") ");
    results.failures.push_back(source == section.size() ? WithMessage(test, MessageAt(section, 1))
                                                        : WithSourceLine(test, TextAfter(section[source], kSource),
                                                                         MessageAt(message, source + 1)));
  }
  results.counted = SumOfSummaries(
      lines,
      [](std::string_view line) {
        return !line.empty() && IsDigit(line[0]) && ContainsAny(line, {" example, ", " examples, "});
      },
      [](std::string_view line) { return NumberBefore(line, "failure") + NumberBefore(line, "error"); });
  return results;
}

}  // namespace gyre::test_output
