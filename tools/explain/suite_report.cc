#include "tools/explain/suite_report.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

constexpr char kIncompleteRun[] = "(incomplete test run)";

// A run that hangs after a failed test has both failures.
std::vector<std::string> FailuresOfSuite(const RunSummary& run) {
  if (run.valid == Validity::kValid) return {};
  std::vector<std::string> names = run.failed_tests.names;
  if (names.empty() || run.anomaly != "command-failed") names.push_back(run.site.empty() ? run.anomaly : run.site);
  return names;
}

std::string EscapedForXml(std::string_view text) {
  return absl::StrReplaceAll(EscapeLines(text), {{"&", "&amp;"},
                                                 {"<", "&lt;"},
                                                 {">", "&gt;"},
                                                 {"\"", "&quot;"},
                                                 {"\xef\xbf\xbe", "\\ufffe"},
                                                 {"\xef\xbf\xbf", "\\uffff"}});
}

}  // namespace

bool SuiteReport::IsIgnored(const std::string& name) const {
  return std::any_of(ignored_.begin(), ignored_.end(),
                     [&](const std::string& part) { return name.find(part) != std::string::npos; });
}

bool SuiteReport::Accepts(const RunSummary& run) const {
  const std::vector<std::string> names = FailuresOfSuite(run);
  const auto is_ignored = [&](const std::string& name) { return IsIgnored(name); };
  return std::all_of(names.begin(), names.end(), is_ignored) && !MayHideFailures(run);
}

bool SuiteReport::MayHideFailures(const RunSummary& run) const {
  const FailedTests& failed = run.failed_tests;
  const auto is_ignored = [&](const std::string& name) { return IsIgnored(name); };
  return !failed.names.empty() && !failed.is_complete && std::ranges::all_of(failed.names, is_ignored);
}

void SuiteReport::Add(const RunSummary& run) {
  ++seeds_;
  std::vector<std::string> names = FailuresOfSuite(run);
  if (MayHideFailures(run)) names.emplace_back(kIncompleteRun);
  for (const std::string& name : names) {
    auto test = std::find_if(tests_.begin(), tests_.end(), [&](const Test& each) { return each.name == name; });
    if (test == tests_.end()) test = tests_.insert(test, {name, run, 0, name != kIncompleteRun && IsIgnored(name)});
    ++test->failures;
  }
}

std::string SuiteReport::WhyNotIgnored(const RunSummary& run) const {
  if (MayHideFailures(run)) {
    return "This seed is not ignored: the test runner crashed, stopped early, or counted failures that its output does "
           "not name.\n";
  }
  for (const std::string& name : ignored_.empty() ? std::vector<std::string>() : FailuresOfSuite(run)) {
    if (!IsIgnored(name)) return Concat("Not ignored: ", EscapeForTerminal(name), "\n");
  }
  return "";
}

std::string SuiteReport::FailedText() const {
  std::string text;
  for (const Test& test : tests_) {
    if (test.is_ignored) continue;
    absl::StrAppendFormat(&text, "\n%s: %d of %d seeds, first seed %d\n  %s\n%s  Reproduce it:  %s\n",
                          EscapeForTerminal(test.name), test.failures, seeds_, test.first.seed, test.why, test.table,
                          test.command);
    if (!test.replay.empty()) text += Concat("  Replay with no other pauses:  ", test.replay, "\n");
  }
  return text;
}

std::string SuiteReport::IgnoredText() const {
  std::string text;
  for (const Test& test : tests_) {
    if (!test.is_ignored) continue;
    text +=
        Concat("Ignored: ", EscapeForTerminal(test.name), " failed in ", test.failures, " of ", seeds_, " seeds.\n");
  }
  return text;
}

std::string SuiteReport::JUnit(const std::string& command) const {
  const std::string suite = EscapedForXml(command);
  const auto failures = std::count_if(tests_.begin(), tests_.end(), [](const Test& test) { return !test.is_ignored; });
  std::string xml = absl::StrFormat(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"gyre %s\" tests=\"%d\" failures=\"%d\">\n", suite,
      std::max<size_t>(tests_.size(), 1), failures);
  if (tests_.empty()) absl::StrAppendFormat(&xml, "  <testcase classname=\"gyre.%s\" name=\"%s\"/>\n", suite, suite);
  for (const Test& test : tests_) {
    const std::string result = test.is_ignored ? "<skipped message=\"ignored\"/>"
                                               : absl::StrFormat(R"(<failure type="%s" message="%s">%s</failure>)",
                                                                 EscapedForXml(test.first.anomaly),
                                                                 EscapedForXml(test.why), EscapedForXml(test.command));
    absl::StrAppendFormat(&xml, "  <testcase classname=\"gyre.%s\" name=\"%s\">\n    %s\n  </testcase>\n", suite,
                          EscapedForXml(test.name), result);
  }
  return xml + "</testsuite>\n";
}

}  // namespace gyre
