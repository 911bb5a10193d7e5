// Decides whether a command that failed has run its whole suite. An unknown command or option proves nothing. Pure
// functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/test_output/test_failure.h"

namespace gyre {

struct TestCommand {
  std::vector<std::string> words;
  std::vector<std::pair<std::string, std::string>> env;
  // Whether words[0] is a binary that contains the text. Most compiled tests have no telling name.
  absl::FunctionRef<bool(std::string_view text)> binary_contains;
  std::string package_json = {};  // of the command's directory
};

// Returns an empty string if the command is proven to have run every test, and to have no other reason for its exit
// status than the listed failures. Otherwise returns a clause that says which proof is missing.
std::string MissingProofOf(const TestResults& results, const TestCommand& command);

// The runner's own way to leave a test out, such as "add -skip NAME". `runner` is as in TestResults.
std::string_view HowToDeselect(std::string_view runner);

}  // namespace gyre
