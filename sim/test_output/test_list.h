// TestList: the tests that a runner has named, by whether they ran. Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

struct TestList {
  bool empty() const { return ran.empty() && skipped.empty(); }
  // `test` is TestFailure::listed. Reports and console output spell a name differently, so only its words count.
  bool HasRun(std::string_view test) const;

  std::vector<std::string> ran = {};  // passed or failed
  std::vector<std::string> skipped = {};
  // Failed, but the runner tolerates that, because the test is expected to fail or has passed on a rerun. An empty name
  // stands for such a test that the runner does not name.
  std::vector<std::string> tolerated = {};
  bool hides_skips = false;  // the runner prints the same for skipped tests as for passed ones
};

// `reports` are JUnit XML, or the JSON of jest and RSpec.
TestList ListTests(std::string_view output, const std::vector<std::string>& reports);

}  // namespace gyre
