// FailedTests: collects the names of all failed tests from the output of a test suite. Any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// Understands go test, pytest, unittest, cargo test, GoogleTest, JUnit (its runners, Maven and Gradle), TAP and jest.
class FailedTests {
 public:
  // The output may be split anywhere.
  void Add(std::string_view output);
  // In order, each once. A Go test is left out if one of its subtests is listed.
  const std::vector<std::string>& names() const { return names_; }

 private:
  void AddLine(std::string_view line);

  std::string line_;  // without its end so far
  std::vector<std::string> names_;
};

}  // namespace gyre
