// SuiteReport: the tests that failed under the seeds of `gyre run`, each once. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/run/summary.h"

namespace gyre {

class SuiteReport {
 public:
  struct Test {
    std::string name;  // or the failure's identity, if the output names no test
    RunSummary first;  // the run in which it first failed
    uint64_t failures = 0;
    bool is_ignored = false;
    // The caller sets these.
    std::string why = {};  // safe for a terminal
    std::string table = {};
    std::string command = {};
    std::string replay = {};  // the command for the run with the fewest pauses
  };

  // `ignored` has parts of names.
  explicit SuiteReport(std::vector<std::string> ignored) : ignored_(std::move(ignored)) {}

  // Whether the run passes, or has only failures that are ignored.
  bool Accepts(const RunSummary& run) const;
  // REQUIRES: runs are added in the order of their seeds.
  void Add(const RunSummary& run);
  uint64_t seeds() const { return seeds_; }
  std::vector<Test>& tests() { return tests_; }

  // One line, or nothing without --ignore. REQUIRES: !Accepts(run).
  std::string WhyNotIgnored(const RunSummary& run) const;
  std::string FailedText() const;
  std::string IgnoredText() const;
  // A test case for each test that failed. If none did, the command is the only case.
  std::string JUnit(const std::string& command) const;

 private:
  bool IsIgnored(const std::string& name) const;
  // Whether all named failures are ignored, but the list of them is not known to be complete.
  bool MayHideFailures(const RunSummary& run) const;

  const std::vector<std::string> ignored_;
  std::vector<Test> tests_;
  uint64_t seeds_ = 0;
};

}  // namespace gyre
