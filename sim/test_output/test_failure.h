// Reads the results of test runners: the failed tests with their assertions, and whether that list is complete. Pure
// functions, any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"
#include "sim/test_output/test_list.h"

namespace gyre {

// The end of a failed command's output that is searched for the failure.
inline constexpr size_t kMaxSearchedOutput = 256 << 10;  // bytes

struct TestFailure {
  std::string test = {};       // empty: the output is not from a known test runner
  std::string assertion = {};  // one line, with the values of this run; empty: the output names no reason
  // The assertion without values, such as counts and ids, that differ between two runs with the same bug.
  std::string signature = {};
  std::string id = {};         // the name in the runner's own list of failures, if that differs from `test`
  std::string listed = {};     // the name for TestList::HasRun; empty: no list would have this test
  bool is_unfinished = false;  // the output ends in this test, before any of its assertions has failed

  bool operator==(const TestFailure& other) const = default;
};

// A runner's own statement on whether it ran every test that it had collected.
enum class SuiteExtent : uint8_t { kNotCounted, kPart, kAll };

struct TestResults {
  std::vector<TestFailure> failures = {};
  std::optional<size_t> counted = {};  // the runner's own count of failures; nullopt: it did not end normally
  SuiteExtent extent = SuiteExtent::kNotCounted;
  // Failed tests that contain a listed failure, such as the parent of a Go subtest. The output does not show whether
  // they also have a failure of their own.
  std::vector<std::string> parents = {};
  // As in runner_commands.cc. Empty if the failures are from no runner or from several.
  std::string runner = {};
  bool measures_coverage = false;         // a missed coverage target could be another reason for the exit status
  std::string npm_script = {};            // the only command that npm has echoed, if any
  std::string npm_name = {};              // of that script
  TestList list = {};                     // of the reports
  std::vector<std::string> unended = {};  // likewise: the test files whose process ended before their tests

  // Whether the runner ended normally, and `failures` accounts for its count.
  bool is_complete() const { return counted == failures.size(); }
};

// `reports` are the files that the runner wrote. They replace the output, unless the output lists as many
// failures: its names are the ones that users type.
TestResults ReadTestResults(std::string_view output, const std::vector<std::string>& reports = {});

// Whether there is a report or a summary of a test runner, and none has a test that ran.
// `node --test` counts a file in which no test ran as one passed test. That is right only if `is_plain_script`.
bool ReportsNoTests(std::string_view output, const std::vector<std::string>& reports = {},
                    const std::function<bool(const std::string& path)>& is_plain_script = nullptr);
// Whether a runner has failed only because it was told to run no test.
bool RejectsEmptySelection(std::string_view output, const std::vector<std::string>& reports);

// The first failed test. For output of an unknown runner, the assertion is the last error line that is not a summary
// such as "FAIL".
TestFailure FindTestFailure(std::string_view output, const std::vector<std::string>& reports = {});

// {"headline", "identity"}: the test's name with its assertion, and with its signature. "test" and "listed" follow if
// they are known. Null if the output names neither a test nor an assertion.
Json ToJson(const TestFailure& failure);
// The same for the `run_ok` response of a failed command.
Json FailureOfResponse(const Json& response);
// That field of the "failure" in a witness or in a finding's facts; empty if there is none.
std::string FailureField(const Json& facts, std::string_view field);

}  // namespace gyre
