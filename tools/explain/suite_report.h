// SuiteReport: the tests that failed under the seeds of `gyre run`, each once. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/run/summary.h"

namespace gyre {

class SuiteReport {
 public:
  struct Test {
    std::string name;  // empty if the output names no test
    RunSummary first;  // the run in which it first failed
    uint64_t failures = 0;
    bool is_ignored = false;
    // The caller sets these.
    std::string why = {};                // safe for a terminal
    std::optional<Duration> delay = {};  // as of NeededDelay
    std::string table = {};
    std::string command = {};
    std::string replay = {};  // the command for the run with the fewest pauses
    std::string alone = {};   // a line with the command that runs only this test
  };

  // `ignored` has parts of names.
  explicit SuiteReport(std::vector<std::string> ignored) : ignored_(std::move(ignored)) {}

  // Whether the run passes, or has only failures that are ignored.
  bool Accepts(const RunSummary& run) const;
  // REQUIRES: runs are added in the order of their seeds.
  void Add(const RunSummary& run);
  uint64_t seeds() const { return seeds_; }
  uint64_t passed() const { return passed_; }
  std::vector<Test>& tests() { return tests_; }

  // One line, or nothing without --ignore. REQUIRES: !Accepts(run).
  std::string WhyNotIgnored(const RunSummary& run) const;
  // For a search in which every seed was ignored. Returns nothing if one of them is proven to have run the whole suite.
  // Otherwise returns the reason and the advice.
  std::string WhyUnproven() const;
  // Lists the tests by the delay that they need, because a busy machine causes a short delay more often.
  std::string FailedText() const;
  std::string IgnoredText() const;
  // A test case for each test that failed. If none did, the command is the only case.
  std::string JUnit(const std::string& command) const;

 private:
  bool IsIgnored(const std::string& name) const;
  // Whether the run has a failure that is not among its named tests, or may have one.
  bool HasUnnamedFailure(const RunSummary& run) const;
  std::string MissingProof(const FailedTests& failed) const;

  const std::vector<std::string> ignored_;
  std::vector<Test> tests_;
  uint64_t seeds_ = 0;
  uint64_t passed_ = 0;
  bool has_whole_run_ = false;  // an ignored seed is proven to have run the whole suite
};

}  // namespace gyre
