#include "tools/explain/suite_report.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/test_output/runner_commands.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/xml.h"

namespace gyre {
namespace {

// gyre does not guess the name of a test.
std::string LabelOf(const SuiteReport::Test& test) {
  if (!test.name.empty()) return test.name;
  if (test.first.failure.anomaly != "command-failed") return test.first.failure.anomaly;
  return test.first.failed_tests.names.empty() ? "(unnamed failure)" : "(incomplete test run)";
}

}  // namespace

bool SuiteReport::IsIgnored(const std::string& name) const {
  return std::any_of(ignored_.begin(), ignored_.end(),
                     [&](const std::string& part) { return name.find(part) != std::string::npos; });
}

bool SuiteReport::Accepts(const RunSummary& run) const {
  const auto is_ignored = [&](const std::string& name) { return IsIgnored(name); };
  return !HasUnnamedFailure(run) && std::ranges::all_of(run.failed_tests.names, is_ignored);
}

bool SuiteReport::HasUnnamedFailure(const RunSummary& run) const {
  if (run.valid == Validity::kValid) return false;
  // A run that hangs after a failed test has both failures.
  const FailedTests& failed = run.failed_tests;
  if (failed.names.empty() || run.failure.anomaly != "command-failed") return true;
  const auto is_ignored = [&](const std::string& name) { return IsIgnored(name); };
  return !failed.is_complete && std::ranges::all_of(failed.names, is_ignored);
}

std::string SuiteReport::MissingProof(const FailedTests& failed) const {
  for (const std::string& parent : failed.parents) {
    if (!IsIgnored(parent)) return Concat(parent, " failed with it, and may have a failure of its own");
  }
  return failed.missing_proof;
}

void SuiteReport::Add(const RunSummary& run) {
  CHECK(tests_.empty() || tests_.back().first.seed <= run.seed);
  ++seeds_;
  if (run.valid == Validity::kValid) ++passed_;
  if (run.valid != Validity::kValid && Accepts(run) && MissingProof(run.failed_tests).empty()) has_whole_run_ = true;
  std::vector<std::string> names = run.failed_tests.names;
  if (HasUnnamedFailure(run)) names.emplace_back();
  for (const std::string& name : names) {
    auto test = std::ranges::find_if(tests_, [&](const Test& each) {
      return each.name == name && (!name.empty() || Compare(each.first.failure, run.failure) == FailureMatch::kSame);
    });
    if (test == tests_.end()) test = tests_.insert(test, {name, run, 0, !name.empty() && IsIgnored(name)});
    ++test->failures;
  }
}

std::string SuiteReport::WhyNotIgnored(const RunSummary& run) const {
  CHECK(!Accepts(run));
  if (ignored_.empty()) return "";
  for (const std::string& name : run.failed_tests.names) {
    if (!IsIgnored(name)) return Concat("Not ignored: ", EscapeForTerminal(name), "\n");
  }
  if (run.failed_tests.names.empty()) {
    return "This seed is not ignored: --ignore matches the names of tests, and the output names no failed test.\n";
  }
  return "This seed is not ignored: the test runner crashed, stopped early, or counted failures that its output does "
         "not name.\n";
}

std::string SuiteReport::WhyUnproven() const {
  if (has_whole_run_ || tests_.empty()) return "";
  const FailedTests& failed = tests_[0].first.failed_tests;
  return EscapeForTerminal(Concat("No verdict: no seed passed, and ", MissingProof(failed), ". To leave out ",
                                  tests_[0].name, ", ", HowToDeselect(failed.runner), "."));
}

std::string SuiteReport::FailedText() const {
  std::vector<Test> sorted = tests_;
  std::ranges::stable_sort(sorted, {}, [](const Test& test) { return test.delay ? test.delay->ns() : INT64_MAX; });
  std::string text;
  for (const Test& test : sorted) {
    if (test.is_ignored) continue;
    absl::StrAppendFormat(&text, "\n%s: %d of %d seeds, first seed %d\n  %s\n%s  Reproduce it:  %s\n",
                          EscapeForTerminal(LabelOf(test)), test.failures, seeds_, test.first.seed, test.why,
                          test.table, test.command);
    if (!test.replay.empty()) text += Concat("  Replay with no other pauses:  ", test.replay, "\n");
    if (!test.alone.empty()) text += Concat("  ", test.alone);
  }
  return text;
}

std::string SuiteReport::IgnoredText() const {
  std::string text;
  for (const Test& test : tests_) {
    if (!test.is_ignored) continue;
    text += Concat("Ignored: ", EscapeForTerminal(test.name), " failed in ", test.failures, " of ",
                   Counted(seeds_, "seed"), ".\n");
  }
  return text;
}

std::string SuiteReport::JUnit(const std::string& command) const {
  const std::string suite = XmlText(command);
  const auto failures = std::count_if(tests_.begin(), tests_.end(), [](const Test& test) { return !test.is_ignored; });
  std::string xml = absl::StrFormat(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"gyre %s\" tests=\"%d\" failures=\"%d\">\n", suite,
      std::max<size_t>(tests_.size(), 1), failures);
  if (tests_.empty()) absl::StrAppendFormat(&xml, "  <testcase classname=\"gyre.%s\" name=\"%s\"/>\n", suite, suite);
  for (const Test& test : tests_) {
    const std::string result = test.is_ignored ? "<skipped message=\"ignored\"/>"
                                               : absl::StrFormat(R"(<failure type="%s" message="%s">%s</failure>)",
                                                                 XmlText(test.first.failure.anomaly), XmlText(test.why),
                                                                 XmlText(test.command));
    absl::StrAppendFormat(&xml, "  <testcase classname=\"gyre.%s\" name=\"%s\">\n    %s\n  </testcase>\n", suite,
                          XmlText(LabelOf(test)), result);
  }
  return xml + "</testsuite>\n";
}

}  // namespace gyre
