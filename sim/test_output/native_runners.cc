// cargo test and GoogleTest.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

bool IsRustPanic(std::string_view line) { return Contains(line, " panicked at ") && Contains(line, "thread '"); }

// `lines` begin with the panic, or otherwise with the heading of the test's output.
TestFailure OfRustPanic(std::string_view test, Lines lines) {
  if (lines.empty() || !IsRustPanic(lines[0])) return WithMessage(test, MessageAt(lines, 1));
  // Before Rust 1.73, the message is on the same line.
  if (!lines[0].ends_with(':')) return WithMessage(test, TextBefore(TextAfter(lines[0], "panicked at '"), "', "));
  TestFailure failure = WithMessage(test, LineAt(lines, 1));
  if (LineAt(lines, 2).starts_with("left: "))
    failure.assertion += Concat(" (", LineAt(lines, 2), ", ", LineAt(lines, 3), ")");
  return failure;
}

// `binary` is the output of one test binary, which lists its failed tests last.
void AddCargoFailures(Lines binary, std::vector<TestFailure>* failures) {
  std::map<std::string_view, Lines> reports;
  // With --nocapture there are no headings, and a test is named by its thread.
  for (const Lines panic : Sections(binary, IsRustPanic))
    reports.try_emplace(TextBefore(TextAfter(panic[0], "thread '"), "'"), panic);
  const auto is_heading = [](std::string_view line) {
    return line.starts_with("---- ") && line.ends_with(" stdout ----");
  };
  for (const Lines output : Sections(binary, is_heading)) {
    const size_t panic = FindLine(output, 0, IsRustPanic);
    reports[TextBefore(output[0].substr(5), " stdout")] = output.subspan(panic < output.size() ? panic : 0);
  }
  const std::vector<Lines> lists = Sections(binary, [](std::string_view line) { return line == "failures:"; });
  for (size_t i = 1; !lists.empty() && i < lists.back().size() && IndentOf(lists.back()[i]) > 0; ++i) {
    failures->push_back(OfRustPanic(LineAt(lists.back(), i), reports[LineAt(lists.back(), i)]));
  }
}

}  // namespace

TestResults ReadCargoTest(Lines lines) {
  TestResults results;
  const auto starts = [](std::string_view line) {
    return line.starts_with("running ") && (line.ends_with(" tests") || line == "running 1 test");
  };
  const auto ends = [](std::string_view line) { return line.starts_with("test result: "); };
  // The start may have been cut off a long output.
  for (size_t begin = 0, end = 0; (end = FindLine(lines, begin, ends)) < lines.size(); begin = end + 1) {
    AddCargoFailures(lines.subspan(begin, end - begin), &results.failures);
  }
  const auto count = [](std::string_view line) { return NumberBefore(line, "failed"); };
  results.counted = SumOfSummaries(lines, ends, count, static_cast<size_t>(std::ranges::count_if(lines, starts)));
  return results;
}

TestResults ReadGoogleTest(Lines lines) {
  constexpr std::string_view kRun = "[ RUN      ] ";
  TestResults results;
  bool has_crashed = false;
  for (const Lines section : Sections(lines, [&](std::string_view line) { return line.starts_with(kRun); })) {
    const Lines test = section.subspan(0, FindLine(section, 1, [](std::string_view line) {
                                         return ContainsAny(line, {"[       OK ] ", "[  SKIPPED ] ", "[  FAILED  ] "});
                                       }));
    has_crashed = has_crashed || test.size() == section.size();
    if (test.size() < section.size() && !Contains(section[test.size()], "[  FAILED  ] ")) continue;
    const size_t place = FindLine(test, 1, [](std::string_view line) { return line.ends_with(": Failure"); });
    results.failures.push_back(WithMessage(test[0].substr(kRun.size()), MessageAt(test, place + 1)));
  }
  if (has_crashed) return results;
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return IndentOf(line) <= 1 && Contains(line, " FAILED TEST"); },
      [](std::string_view line) { return NumberBefore(line, "FAILED TEST"); });
  return results;
}

}  // namespace gyre::test_output
