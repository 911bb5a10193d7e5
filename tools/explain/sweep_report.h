// What a sweep, or a test of several seeds, has seen: counts, failures in groups by anomaly with one replay command
// each, and the reports made of them. One thread. Memory: a few words a seed when `keep_all`, else only the groups.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/rules.h"
#include "tools/base/console.h"
#include "tools/base/exit_status.h"
#include "tools/base/option.h"
#include "tools/explain/sweep_coverage.h"
#include "tools/run/summary.h"
#include "tools/search/sweep/baseline.h"
#include "tools/search/sweep/outcome.h"

namespace gyre {

class SweepReport {
 public:
  // One seed need not have each required label, so single runs lack the obligations of a sweep as a whole.
  enum class Scope : uint8_t { kSweep, kSingleRuns };
  // `keep_all` for JUnit, which names every seed.
  explicit SweepReport(bool keep_all, Scope scope = Scope::kSweep) : keep_all_(keep_all), scope_(scope) {}

  void Add(const SweepOutcome& outcome);
  void SetUncompared(std::vector<std::string> services) { changes_.SetUncompared(std::move(services)); }
  // Coverage of the runs so far. Its Expect takes the faults that could occur.
  SweepCoverage& coverage() { return coverage_; }
  const std::set<std::string>& unpaused() const { return unpaused_; }  // in any seed
  uint64_t count() const { return count_; }
  // New ones.
  uint64_t failures() const { return failures_; }
  // The same without the seeds whose verdict is unknown.
  uint64_t definite_failures() const { return failures_ - unknown_; }
  // The same without the failures that need an optional fault.
  uint64_t bugs() const { return definite_failures() - assumed_; }
  // New failures so far of the group that `outcome` is of.
  uint64_t GroupSize(const SweepOutcome& outcome) const;
  // The worst state of each obligation of a run, and then the obligations of the sweep as a whole.
  Obligations obligations() const;
  // The worst of the new failures, or of those obligations of the whole.
  ExitStatus status() const;
  // A line for each of those obligations that is unchecked.
  std::string UncheckedText() const;

  // "3 failures in 2 groups; 41 orders of messages (2 new in the last 100 seeds), faults: loss"
  std::string Progress() const;
  // The lines for the first failure of a group, which the summary then does not repeat. REQUIRES: it has been added.
  std::string Announce(const SweepOutcome& outcome, bool gets_report);
  // The lines at the end of a sweep.
  std::string Summary() const;
  // The failures that need an optional fault, which Summary omits. Without `test`, it lacks the settings to change.
  std::string AssumptionsText(const RunConfig* test) const;
  // GitHub's annotations: a line for each group of failures.
  std::string GithubAnnotations(const std::string& workload) const;
  // A JUnit report: a test case for each seed. REQUIRES: keep_all.
  std::string JUnit(const std::string& workload, bool is_redacted = false) const;
  // Prints the annotations and writes the JUnit report, if `options` ask for them.
  absl::Status WriteForCi(const ReportOptions& options, const std::string& workload, bool is_redacted,
                          const Console& console) const;

 private:
  struct Group {
    std::string name;
    Assumptions assumes;
    uint64_t count = 0;
    Seed first_seed;
    ExitStatus status = ExitStatus::kUnknown;
    std::string text;
    std::string replay;
    std::string command;
    std::string drawn;
    bool is_known = false;
    bool is_announced = false;
    std::string seeds;  // the first few
  };
  struct Case {
    Seed seed;
    ExitStatus status;
    double wall_seconds;
    std::string group;  // of failures
    std::string text;
    std::string command;
    bool is_new;
    std::string redacted;  // the group without any output
  };

  std::string CoverageText() const;
  Obligations OfWhole() const;
  Obligations Unchecked() const;

  const bool keep_all_;
  const Scope scope_;
  Obligations of_seeds_;
  uint64_t count_ = 0;
  uint64_t failures_ = 0;
  uint64_t unknown_ = 0;  // among those
  uint64_t assumed_ = 0;  // likewise
  uint64_t doublechecked_ = 0;
  ExitStatus status_ = ExitStatus::kValid;
  SweepCoverage coverage_;
  std::set<std::string> unpaused_;
  std::optional<uint64_t> paused_seeds_;  // nullopt: no server has threads
  std::map<ExitStatus, uint64_t> by_status_;
  std::map<std::string, Group> groups_;      // by GroupKeyOf
  std::map<std::string, Group> old_groups_;  // of failures that the old program has, too
  ChangedSeeds changes_;
  std::vector<Case> cases_;
};

// "seed 17  invalid  lost: element 14 ..." and the replay command below: what is printed when a seed fails.
std::string FormatFailure(const SweepOutcome& outcome);

}  // namespace gyre
