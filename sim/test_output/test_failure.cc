// Every reader sees the whole output, because one command may start several runners. The results add up.
#include "sim/test_output/test_failure.h"
#include "sim/base/utf8.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/test_output/error_line.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace test_output {
namespace {

constexpr size_t kMaxAssertionBytes = 300;

// Test runners also move the cursor.
std::string PlainText(std::string_view output) { return WithoutColors(output, "mKABCDEFGHJSTfsu"); }

// Whether the line says only that something failed: "FAIL", "2 tests failed", "make: *** [test] Error 1".
bool IsSummary(std::string_view line) {
  constexpr std::string_view kWords[] = {"aborted", "build",  "code",   "done",   "error",   "errors",
                                         "exit",    "exited", "fail",   "failed", "failure", "failures",
                                         "in",      "of",     "passed", "s",      "skipped", "some",
                                         "status",  "test",   "tests",  "total",  "with"};
  if (line.starts_with("FAIL\t") || line.starts_with("npm ") || (line.starts_with("make") && line.contains(": *** "))) {
    return true;
  }
  std::string letters = absl::AsciiStrToLower(ToAbsl(line));
  std::replace_if(
      letters.begin(), letters.end(), [](char c) { return absl::ascii_isascii(c) && (c < 'a' || c > 'z'); }, ' ');
  const std::vector<std::string> words = absl::StrSplit(letters, ' ', absl::SkipEmpty());
  return std::all_of(words.begin(), words.end(), [&](const std::string& word) {
    return std::find(std::begin(kWords), std::end(kWords), word) != std::end(kWords);
  });
}

TestFailure ReadScript(Lines lines) {
  while (!lines.empty() && IsSummary(lines.back())) lines.remove_suffix(1);
  if (lines.empty()) return {};
  const std::string_view error = ErrorLineOf({lines.front().data(), lines.back().data() + lines.back().size()});
  const std::optional<TestFailure> python = OfLastTraceback("", lines);
  return python.has_value() && error.starts_with("AssertionError") ? *python : WithMessage("", error);
}

TestFailure Truncated(TestFailure failure) {
  for (std::string* text : {&failure.test, &failure.assertion, &failure.signature, &failure.id}) {
    if (text->size() > kMaxAssertionBytes) *text = Concat(Utf8Prefix(*text, kMaxAssertionBytes), "...");
  }
  return failure;
}

TestResults ReadRunners(Lines lines) {
  constexpr std::pair<const char*, TestResults (*)(Lines)> kReaders[] = {
      {"pytest", ReadPytest},  {"unittest", ReadUnittest}, {"go test", ReadGoJson},
      {"go test", ReadGoTest}, {"cargo", ReadCargoTest},   {"GoogleTest", ReadGoogleTest},
      {"Catch2", ReadCatch2},  {"JUnit 4", ReadJunit4},    {"JUnit 5", ReadJunit5},
      {"Maven", ReadMaven},    {"Gradle", ReadGradle},     {"TAP", ReadTap},
      {"node", ReadNodeSpec},  {"jest", ReadJest},         {"vitest", ReadVitest},
      {"mocha", ReadMocha},    {"minitest", ReadMinitest}, {"RSpec", ReadRspec}};
  TestResults all;
  bool is_complete = true;
  for (const auto& [runner, read] : kReaders) {
    TestResults results = read(lines);
    if (results.failures.empty()) continue;
    is_complete = is_complete && results.is_complete();
    all.runner = !all.failures.empty() ? "" : results.runner.empty() ? runner : results.runner;
    all.extent = results.extent;
    std::ranges::move(results.failures, std::back_inserter(all.failures));
    std::ranges::move(results.parents, std::back_inserter(all.parents));
  }
  if (is_complete && !all.failures.empty()) all.counted = all.failures.size();
  return all;
}

// npm prints "> shop@1.0.0 test" and then "> jest --ci" for each script that it runs.
void ReadNpmScript(Lines lines, TestResults* results) {
  const std::vector<Lines> echoes = Sections(lines, [](std::string_view line) { return line.starts_with("> "); });
  if (echoes.size() != 2 || echoes[0].size() != 1) return;
  results->npm_name = echoes[0][0].substr(echoes[0][0].rfind(' ') + 1);
  results->npm_script = echoes[1][0].substr(2);
}

bool MentionsCoverage(std::string_view line) {
  return absl::AsciiStrToLower(ToAbsl(line)).contains("coverage") || line.contains("% Stmts");
}

// A hook, or a file that does not load, is in no list once it is fixed.
std::string ListedNameOf(const TestFailure& failure, std::string_view runner, const TestList& list) {
  std::string_view name = failure.id.empty() ? failure.test : failure.id;
  if (runner == "ctest") name = TextBefore(name, ": ");
  if (runner == "unittest") name = name.substr(0, name.find(')') + 1);  // without the parameters of a subtest
  const bool is_file = name.ends_with(".py") || name.ends_with("js") || name.ends_with(".ts") || name.ends_with(" ]");
  if (is_file || ContainsAny(name, {"\" hook", "(line ", "._FailedTest", "Class (", "Module ("})) return "";
  const bool lists_on_request = ContainsAny(runner, {"minitest", "mocha", "RSpec", "unittest", "vitest"});
  return lists_on_request || list.HasRun(name) ? std::string(name) : "";
}

TestResults ReadResults(Lines lines, const std::vector<std::string>& reports) {
  // ctest quotes the output of other runners.
  TestResults console = ReadCtest(lines, ReadRunners);
  if (console.failures.empty()) console = ReadRunners(lines);
  console.measures_coverage = std::ranges::any_of(lines, MentionsCoverage);
  ReadNpmScript(lines, &console);
  TestResults reported = ReadReports(reports);
  for (const std::string& file : reported.unended) {
    console.extent = SuiteExtent::kPart;
    // Node.js names the file of each failed test. Without such a test, the file's exit status has decided.
    const std::string place = Concat(file.substr(file.rfind('/') + 1), ":");
    if (std::ranges::none_of(lines, [&](std::string_view line) { return line.contains(place); })) continue;
    if (std::ranges::any_of(console.failures, [&](const TestFailure& each) { return file.ends_with(each.test); }))
      continue;
    console.failures.push_back(WithMessage(file, "its process ended before its tests did"));
    console.counted.reset();
  }
  if (reported.failures.size() <= console.failures.size()) return console;
  // A report cannot show that the runner crashed after writing it, or stopped at the first failure.
  if (!console.failures.empty()) reported.counted.reset();
  return reported;
}

}  // namespace
}  // namespace test_output

TestResults ReadTestResults(std::string_view output, const std::vector<std::string>& reports) {
  const std::string plain = test_output::PlainText(output);
  TestResults results = test_output::ReadResults(test_output::SplitLines(plain), reports);
  for (TestFailure& failure : results.failures) failure = test_output::Truncated(std::move(failure));
  return results;
}

bool ReportsNoTests(std::string_view output, const std::vector<std::string>& reports,
                    const std::function<bool(const std::string& path)>& is_plain_script) {
  const TestResults reported = test_output::ReadReports(reports);
  const bool has_reports = !reports.empty() && reported.is_complete();
  const std::string plain = test_output::PlainText(output);
  const std::vector<std::string_view> lines = test_output::SplitLines(plain);
  std::optional<int64_t> counted = test_output::CountTestsThatRan(lines, has_reports);
  for (const std::string& path : test_output::FilesThatNodeCounts(lines)) {
    if (counted.has_value() && !(is_plain_script && is_plain_script(path))) --*counted;
  }
  return reported.list.ran.empty() && (counted.has_value() ? *counted <= 0 : has_reports);
}

bool RejectsEmptySelection(std::string_view output, const std::vector<std::string>& reports) {
  // Gradle, jest, Maven (two versions), minitest and vitest.
  const bool says_so =
      test_output::ContainsAny(output, {"> No tests found for given includes", "No tests found, exiting with code 1",
                                        ": No tests were executed!", ": No tests matching pattern ",
                                        "Nothing ran for filter: ", "No test files found, exiting with code 1"});
  return says_so && ReadTestResults(output, reports).failures.empty();
}

TestFailure FindTestFailure(std::string_view output, const std::vector<std::string>& reports) {
  const std::string plain = test_output::PlainText(output);
  const std::vector<std::string_view> lines = test_output::SplitLines(plain);
  const TestResults results = test_output::ReadResults(lines, reports);
  if (results.failures.empty()) return test_output::Truncated(test_output::ReadScript(lines));
  TestFailure failure = results.failures[0];
  failure.listed = test_output::ListedNameOf(failure, results.runner, ListTests(plain, reports));
  return test_output::Truncated(std::move(failure));
}

Json ToJson(const TestFailure& failure) {
  if (failure.test.empty() && failure.assertion.empty()) return {};
  const std::string test = Concat(failure.test, failure.test.empty() || failure.assertion.empty() ? "" : ": ");
  Json json = Json::ObjectOf({{"headline", test + failure.assertion}, {"identity", test + failure.signature}});
  if (!failure.test.empty()) json.Set("test", failure.test);
  if (!failure.listed.empty()) json.Set("listed", failure.listed);
  return json;
}

Json FailureOfResponse(const Json& response) {
  if (const Json* reported = response.Find("failure")) return *reported;
  const Json* output = response.Find(response.Find("long_output") == nullptr ? "output" : "long_output");
  return ToJson(FindTestFailure(output->AsString()));
}

std::string FailureField(const Json& facts, std::string_view field) {
  return facts.Field("failure").StringField(field);
}

}  // namespace gyre
