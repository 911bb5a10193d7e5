// cargo test, GoogleTest, Catch2 and ctest.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

bool IsRustPanic(std::string_view line) { return line.contains(" panicked at ") && line.contains("thread '"); }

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
  // With --no-fail-fast, cargo counts the failed targets. One with its own harness prints no summary.
  const auto has_failed = [](std::string_view line) { return line.starts_with("test result: FAILED"); };
  const size_t targets = FindLine(lines, 0, [](std::string_view line) {
    return line.starts_with("error: ") && ContainsAny(line, {" target failed", " targets failed"});
  });
  if (std::cmp_greater(NumberBefore(LineAt(lines, targets), "target"), std::ranges::count_if(lines, has_failed))) {
    results.counted.reset();
  }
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
    if (test.size() < section.size() && !section[test.size()].contains("[  FAILED  ] ")) continue;
    const size_t place = FindLine(test, 1, [](std::string_view line) { return line.ends_with(": Failure"); });
    results.failures.push_back(WithMessage(test[0].substr(kRun.size()), MessageAt(test, place + 1)));
    results.failures.back().is_unfinished = test.size() == section.size() && place >= test.size();
  }
  if (has_crashed) return results;
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return IndentOf(line) <= 1 && line.contains(" FAILED TEST"); },
      [](std::string_view line) { return NumberBefore(line, "FAILED TEST"); });
  // --gtest_fail_fast reports the remaining tests as skipped.
  const size_t collected = NumberAfter(LineAt(lines, FindPrefix(lines, 0, "[==========] Running ")), "Running");
  const size_t passed = NumberAfter(LineAt(lines, FindPrefix(lines, 0, "[  PASSED  ] ")), "]");
  results.extent = passed + results.failures.size() == collected ? SuiteExtent::kAll : SuiteExtent::kPart;
  return results;
}

// The name of a test case, and below it those of its sections, stand between two rows of dashes. A row of dots ends the
// heading.
TestResults ReadCatch2(Lines lines) {
  TestResults results;
  const auto is_row = [](std::string_view line, char mark) {
    return line.size() > 60 && line.find_first_not_of(mark) == std::string_view::npos;
  };
  const auto is_dashes = [&](std::string_view line) { return is_row(line, '-'); };
  const size_t banner = FindLine(lines, 0, [](std::string_view line) { return line.contains(" host application."); });
  const std::vector<Lines> parts = Sections(lines.subspan(banner), is_dashes);
  for (size_t i = 0; i + 1 < parts.size(); ++i) {
    const Lines report = parts[i + 1];
    const size_t dots = FindLine(report, 0, [&](std::string_view line) { return is_row(line, '.'); });
    const size_t failed = FindLine(report, dots, [](std::string_view line) { return line.contains(": FAILED:"); });
    if (failed == report.size()) continue;
    // A long name continues on the next line.
    std::string test(LineAt(parts[i], 1));
    for (size_t more = 2; more < parts[i].size() && IndentOf(parts[i][more]) == 0; ++more) {
      test += Concat(" ", parts[i][more]);
    }
    if (!results.failures.empty() && results.failures.back().test == test) continue;
    const bool has_values = LineAt(report, failed + 2) == "with expansion:";
    results.failures.push_back(has_values ? WithSourceLine(test, LineAt(report, failed + 1), LineAt(report, failed + 3))
                                          : WithMessage(test, MessageAt(report, failed + 1)));
  }
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return line.starts_with("test cases: "); },
      [](std::string_view line) { return NumberBefore(line, "failed"); });
  return results;
}

TestResults ReadCtest(Lines lines, TestResults (*read_inner)(Lines)) {
  // "2/3 Test #2: coin_one .....***Failed    0.01 sec"
  const auto is_result = [](std::string_view line) {
    return line.ends_with(" sec") && IsDigit(Trimmed(line)[0]) && TextBefore(line, "#").contains(" Test ");
  };
  const auto is_summary = [](std::string_view line) { return line.contains("% tests passed, "); };
  TestResults results;
  size_t failed = 0;
  size_t collected = 0;
  const std::vector<Lines> tests = Sections(lines.subspan(0, FindLine(lines, 0, is_summary)), is_result);
  for (const Lines test : tests) {
    collected = NumberAfter(test[0], "/");
    if (!ContainsAny(test[0], {"***", " aborted", " killed"}) || ContainsAny(test[0], {"***Skipped", "(Disabled)"})) {
      continue;
    }
    ++failed;
    const std::string_view name = TextBefore(TextAfter(test[0], ": "), " .");
    TestResults inner = read_inner(test.subspan(1));
    for (TestFailure& failure : inner.failures) {
      failure.id = Concat(name, ": ", failure.id.empty() ? failure.test : failure.id);
      results.failures.push_back(std::move(failure));
    }
    if (inner.is_complete()) {
      results.parents.emplace_back(name);
    } else {
      results.failures.push_back(WithMessage(name, ""));
    }
  }
  const auto count = [](std::string_view line) { return NumberAfter(line, ", "); };
  if (SumOfSummaries(lines, is_summary, count) == failed) results.counted = results.failures.size();
  results.extent = tests.size() == collected ? SuiteExtent::kAll : SuiteExtent::kPart;
  results.runner = "ctest";
  return results;
}

}  // namespace gyre::test_output
