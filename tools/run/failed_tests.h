// FailedTests: the tests that the output of a failed `gyre run` names. Plain values.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

struct TestResults;

struct FailedTests {
  std::vector<std::string> names = {};
  bool is_complete = false;  // the runner ended normally, and these tests account for its count of failures
  std::vector<std::string> parents = {};  // as in TestResults
  std::string runner = {};
  std::string missing_proof = {};           // empty if the whole suite is proven to have run (MissingProofOf)
  bool hides_skips = false;                 // as in TestList
  std::vector<std::string> tolerated = {};  // likewise; only of a run that passes
  // One for each name, as in TestFailure.
  std::vector<std::string> assertions = {};
  std::vector<std::string> signatures = {};
  bool has_wanted_text = false;   // the output has TrialRequest::wanted_text
  std::string unfinished = {};    // the name with TestFailure::is_unfinished, if any
  bool has_similar_text = false;  // the output has that text with other values
};

// `program` is the command that printed the results.
FailedTests FailedTestsOf(const TestResults& results, const Program& program, const std::string& directory);

// For a search's worker processes. No stored file has this form.
Json ToJson(const FailedTests& failed);
FailedTests FailedTestsFromJson(const Json& json);

// Ignores colors and whitespace, which a log of CI may have changed.
bool HasText(std::string_view output, std::string_view text);
// The same without values, such as a duration or a port. A name with a digit, such as test_case2, is not a value.
bool HasSimilarText(std::string_view output, std::string_view text);

// The kind of the finding that a test command has run no test.
inline constexpr char kNoTests[] = "no-tests";

}  // namespace gyre
