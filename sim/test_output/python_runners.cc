// pytest and unittest.
#include <algorithm>
#include <functional>
#include <optional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/test_output/runners.h"

namespace gyre::test_output {
namespace {

// Matching the summary with the tracebacks takes quadratic time.
constexpr size_t kMaxListedFailures = 1000;

// `source` is the statement that raised the exception; it may be empty.
TestFailure OfPythonException(std::string_view test, std::string_view source, std::string_view exception) {
  const bool is_assertion = exception.starts_with("AssertionError") || exception.starts_with("assert ");
  const std::string_view message = exception == "AssertionError" ? "" : TextAfter(exception, "AssertionError: ");
  if (is_assertion && source.starts_with("assert ") && (message.empty() || message.starts_with("assert "))) {
    return WithSourceLine(test, source, TextAfter(message, "assert "));
  }
  // unittest puts the author's message after " : ".
  if (is_assertion && source.starts_with("self.assert") && !message.contains(" : ")) {
    return WithSourceLine(test, source, message);
  }
  TestFailure failure = WithMessage(test, is_assertion && !message.empty() ? message : exception);
  if (is_assertion) failure.signature = MaskValues(TextAfter(failure.assertion, " : "));
  return failure;
}

bool IsPytestHeading(std::string_view line) {
  return line.starts_with('_') && line.ends_with('_') && line.contains("_ ") &&
         line.find_first_not_of("_ ") != std::string_view::npos;
}

// "== 3 failed, 1 error in 0.06s ==". With -q, the line has no "=".
bool IsPytestSummary(std::string_view line) {
  const std::string_view text = line.substr(std::min(line.find_first_not_of("= "), line.size()));
  const std::string_view time = text.substr(std::min(text.rfind(" in "), text.size()));
  return IndentOf(line) == 0 && time.size() > 4 && IsDigit(time[4]) && IsDigit(text[0]) &&
         ContainsAny(text, {" failed", " error", " passed"});
}

// `section` begins with the test's heading.
TestFailure OfPytestSection(Lines section) {
  std::string_view test = TextAfter(section[0], "_ ");
  test = test.substr(0, test.rfind(" _"));
  const Lines lines = section.subspan(0, FindLine(section, 1, [](std::string_view line) {
                                        return line.starts_with("---") && line.contains(" Captured ");
                                      }));
  // The last of several chained exceptions is the one that failed the test.
  const auto is_error = [&](size_t i) { return lines[i].starts_with("E "); };
  size_t error = lines.size() - 1;
  while (error > 0 && !(is_error(error) && !is_error(error - 1))) --error;
  if (error == 0) return OfLastTraceback(test, lines).value_or(WithMessage(test, MessageAt(lines, 1)));
  // --tb=short has no ">" in front of the statement.
  size_t source = error - 1;
  while (source > 0 && !lines[source].starts_with('>') && IndentOf(lines[source]) > 0) --source;
  const std::string_view statement = lines[source].starts_with('>') ? lines[source].substr(1) : lines[source + 1];
  return OfPythonException(test, Trimmed(statement), Trimmed(lines[error].substr(1)));
}

// "FAILED test_shop.py::test_total[a - b] - assert 3 == 4"
TestFailure OfPytestSummaryLine(std::string_view line) {
  const std::string_view rest = TextAfter(line, " ");
  size_t end = rest.find(" - ");
  if (rest.find('[') < end) end = rest.contains("] - ") ? rest.find("] - ") + 1 : std::string_view::npos;
  return OfPythonException(rest.substr(0, end), "", end == std::string_view::npos ? "" : rest.substr(end + 3));
}

// A heading has "TestCart.test_total" or "ERROR at setup of TestCart.test_total" for that id.
bool IsHeadingOf(std::string_view heading, std::string_view id) {
  const std::string name = absl::StrReplaceAll(ToAbsl(TextAfter(id, "::")), {{"::", "."}});
  return heading == name || heading.ends_with(Concat(" ", name));
}

// Gives each failure its id from the short summary. Without tracebacks (--tb=no), only that summary has the failures.
void AddPytestSummary(Lines summary, size_t first, std::vector<TestFailure>* failures) {
  for (const std::string_view line : summary) {
    if (!line.starts_with("FAILED ") && !line.starts_with("ERROR ")) continue;
    TestFailure listed = OfPytestSummaryLine(line);
    const auto detailed =
        std::find_if(failures->begin() + static_cast<ptrdiff_t>(first), failures->end(),
                     [&](const TestFailure& each) { return each.id.empty() && IsHeadingOf(each.test, listed.test); });
    listed.id = listed.test;
    if (detailed == failures->end()) {
      failures->push_back(std::move(listed));
    } else {
      detailed->id = listed.id;
    }
    if (failures->size() > kMaxListedFailures) return;
  }
}

// Python's faulthandler, which pytest enables, prints the stack of a test that crashes the interpreter.
std::optional<TestFailure> OfCrashDump(Lines lines) {
  constexpr std::string_view kFatal = "Fatal Python error: ";
  const size_t fatal = FindLine(lines, 0, [&](std::string_view line) { return line.contains(kFatal); });
  const size_t frame = FindLine(lines, FindPrefix(lines, fatal, "Current thread "),
                                [](std::string_view line) { return line.contains(" in pytest_pyfunc_call"); });
  if (frame == lines.size()) return std::nullopt;
  return WithMessage(lines[frame - 1].substr(lines[frame - 1].rfind(' ') + 1),
                     lines[fatal].substr(lines[fatal].find(kFatal)));
}

// unittest lists errors first too. The traceback of tearDown or of a cleanup function has no frame of the test.
bool IsErrorOfCleanup(Lines section) {
  if (!LineAt(section, 1).starts_with("ERROR: ")) return false;
  const std::string frame = Concat(", in ", TextBefore(TextAfter(LineAt(section, 1), ": "), " ("));
  return frame.starts_with(", in tearDown") || std::ranges::none_of(section, [&](std::string_view line) {
           return line.ends_with(frame) || ContainsAny(line, {", in setUp", ", in asyncSetUp"});
         });
}

// pytest ends each line of its progress with the share of the collected tests that have run.
SuiteExtent ExtentOfPytest(Lines lines, size_t starts) {
  const auto is_done = [](std::string_view line) { return line.ends_with("[100%]"); };
  const size_t report = FindLine(lines, 0, [](std::string_view line) { return line.contains("= FAILURES ="); });
  return starts <= 1 && std::ranges::any_of(lines.subspan(0, report), is_done) ? SuiteExtent::kAll
                                                                               : SuiteExtent::kNotCounted;
}

}  // namespace

std::optional<TestFailure> OfLastTraceback(std::string_view test, Lines lines) {
  size_t last = lines.size();
  for (size_t i = 0; i < lines.size(); ++i) last = lines[i].starts_with("Traceback (most recent call") ? i : last;
  const size_t exception = FindLine(lines, last + 1, [](std::string_view line) { return IndentOf(line) == 0; });
  if (exception == lines.size()) return std::nullopt;
  size_t frame = exception - 1;
  while (frame > last && !LineAt(lines, frame).starts_with("File \"")) --frame;
  return OfPythonException(test, frame + 1 < exception ? LineAt(lines, frame + 1) : "", Trimmed(lines[exception]));
}

TestResults ReadPytest(Lines lines) {
  TestResults results;
  size_t starts = 0;
  size_t first = 0;  // failure of the current session
  for (const Lines part :
       Sections(lines, [](std::string_view line) { return line.starts_with("==") && line.contains("= "); })) {
    if (part[0].contains(" test session starts ")) {
      ++starts;
      first = results.failures.size();
    }
    if (part[0].contains(" short test summary info ")) AddPytestSummary(part, first, &results.failures);
    if (!ContainsAny(part[0], {"= FAILURES =", "= ERRORS ="})) continue;
    for (const Lines section : Sections(part, IsPytestHeading)) results.failures.push_back(OfPytestSection(section));
    // pytest lists errors first, but a teardown often fails only because its test has failed.
    std::ranges::stable_partition(results.failures | std::views::drop(first), [](const TestFailure& each) {
      return !each.test.starts_with("ERROR at teardown of ");
    });
  }
  if (std::optional<TestFailure> crash = OfCrashDump(lines)) {
    results.failures.push_back(*std::move(crash));
    return results;
  }
  // -x, --maxfail and an interruption leave tests out.
  const auto stops_early = [](std::string_view line) { return line.starts_with("!!!") && line.ends_with("!!!"); };
  if (std::ranges::any_of(lines, stops_early)) return results;
  const auto count = [](std::string_view line) { return NumberBefore(line, "failed") + NumberBefore(line, "error"); };
  results.counted = SumOfSummaries(lines, IsPytestSummary, count, starts);
  results.extent = ExtentOfPytest(lines, starts);
  return results;
}

TestResults ReadUnittest(Lines lines) {
  TestResults results;
  bool hides_tests = false;
  std::vector<Lines> sections = Sections(lines, [](std::string_view line) { return line.starts_with("=========="); });
  std::ranges::stable_partition(sections, std::not_fn(IsErrorOfCleanup));
  for (const Lines section : sections) {
    const std::string_view heading = LineAt(section, 1);
    if (!heading.starts_with("FAIL: ") && !heading.starts_with("ERROR: ")) continue;
    // "test_stock (shop.Shop.test_stock)"; before Python 3.11, "test_stock (shop.Shop)".
    const std::string_view method = TextBefore(TextAfter(heading, ": "), " (");
    const std::string_view place = TextBefore(TextAfter(heading, " ("), ")");
    const std::string test = place.ends_with(method) ? std::string(place) : Concat(place, ".", method);
    results.failures.push_back(OfLastTraceback(test, section).value_or(WithMessage(test, "")));
    results.failures.back().id = TextAfter(heading, ": ");
    // The tests of a class that cannot be set up, or of a module that cannot be imported, do not run.
    hides_tests = hides_tests || method.starts_with("setUp") || place.contains("._FailedTest");
  }
  if (hides_tests) results.extent = SuiteExtent::kPart;
  results.counted = SumOfSummaries(
      lines, [](std::string_view line) { return line.starts_with("FAILED ("); },
      [](std::string_view line) {
        return NumberAfter(line, "(failures=") + NumberAfter(line, "errors=") + NumberAfter(line, "successes=");
      });
  return results;
}

}  // namespace gyre::test_output
