// SuiteReport: the failures of the seeds of `gyre run`, each once. A failure is a test and a message. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/run/summary.h"
#include "tools/search/failure_sorter.h"

namespace gyre {

class SuiteReport {
 public:
  struct Entry {
    // Its `test` is empty if the output names no test. Its `matches` are those that each of its seeds had.
    FailureGate gate;
    std::string message;  // with the values of `first`
    RunSummary first;     // the run in which it first occurred
    bool is_ignored = false;
    bool has_text = false;  // the wanted text has values, so it tells failures apart that are otherwise the same
    uint64_t seeds = 0;
    // The caller sets these.
    bool needs_long_pauses = false;  // the next run with this failure replaces `first`
    FailureClass kind = FailureClass::kUnsorted;
    std::optional<Duration> delay = {};  // as of NeededDelay
    bool is_delay_smallest = false;
    std::string why = {};      // safe for a terminal
    std::string details = {};  // likewise; whole lines
    std::string command = {};  // runs the first seed
    std::string run = {};      // the directory of the run with the fewest pauses
  };

  // `ignored` has parts of names. With a `wanted_text`, only failures that have it are wanted.
  SuiteReport(std::vector<std::string> ignored, std::string wanted_text)
      : ignored_(std::move(ignored)), wanted_text_(std::move(wanted_text)) {}

  // Whether the run passes, or has only failures that are ignored.
  bool Accepts(const RunSummary& run) const;
  // Returns a line for each new failure. REQUIRES: runs are added in the order of their seeds.
  std::string Add(const RunSummary& run);

  uint64_t seeds() const { return seeds_; }
  uint64_t passed() const { return passed_; }
  std::vector<Entry>& entries() { return entries_; }
  // The failures to sort and explain. The pointers are valid until the next Add. If none has the wanted text, these are
  // the failures that have it with other values, and that so many seeds have had.
  std::vector<Entry*> Wanted(uint64_t min_similar_seeds = 1);

  // One line, or nothing without --ignore. REQUIRES: !Accepts(run).
  std::string WhyNotIgnored(const RunSummary& run) const;
  // For a search in which every seed was ignored. Returns nothing if one of them is proven to have run the whole suite.
  // Otherwise returns the reason and the advice.
  std::string WhyUnproven() const;
  // Lists the failures by class, and then by the delay that they need. `told` may be nullptr, and is left out.
  std::string FailedText(const Entry* told) const;
  // The class, test and message of each failure that first occurred in the seed.
  std::string TextOfSeed(uint64_t seed) const;
  Json ToJson() const;
  std::string IgnoredText() const;
  // A test case for each failure. Without any, the command is the only case.
  std::string JUnit(const std::string& command) const;

 private:
  std::vector<const Entry*> Sorted() const;
  Entry* Find(const Entry& failure);
  bool IsIgnored(const std::string& name) const;
  // Whether the run has a failure that is not among its named tests, or may have one.
  bool HasUnnamedFailure(const RunSummary& run) const;
  std::string MissingProof(const FailedTests& failed) const;

  const std::vector<std::string> ignored_;
  const std::string wanted_text_;
  unsigned matches_of_passes_ = 0;  // of the wanted text, in the output of any seed that passed
  std::vector<Entry> entries_;
  uint64_t seeds_ = 0;
  uint64_t passed_ = 0;
  bool has_whole_run_ = false;  // an ignored seed is proven to have run the whole suite
};

// The test and the message, safe for a terminal.
std::string TextOf(const SuiteReport::Entry& entry);

}  // namespace gyre
