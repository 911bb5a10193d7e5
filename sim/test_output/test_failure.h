// TestFailure: the first failed test in the output of a test command, and its assertion. Pure functions, any thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/base/json.h"

namespace gyre {

// The end of a failed command's output that is searched for the failure.
inline constexpr size_t kMaxSearchedOutput = 256 << 10;  // bytes

struct TestFailure {
  std::string test = {};       // empty: the output is not from a known test framework
  std::string assertion = {};  // one line, with the values of this run; empty: the output names no reason
  // The assertion without values, such as counts and ids, that differ between two runs with the same bug.
  std::string signature = {};

  bool operator==(const TestFailure& other) const = default;
};

// Understands pytest, unittest, go test, JUnit (its runners, Maven and Gradle), cargo test, node --test, jest, mocha
// and minitest. For other output, the assertion is the last error line that is not a summary such as "FAIL".
TestFailure FindTestFailure(std::string_view output);

// {"headline", "identity"}: the test's name with its assertion, and with its signature. Two runs have the same failure
// if their identities are equal. Null if the output names neither a test nor an assertion.
Json ToJson(const TestFailure& failure);
// That field of the "failure" in a witness or in a finding's facts; empty if there is none.
std::string FailureField(const Json& facts, std::string_view field);

}  // namespace gyre
