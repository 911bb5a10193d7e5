// SweepOutcome: how one seed of a sweep ended. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/rules.h"
#include "tools/base/command_line.h"
#include "tools/base/exit_status.h"
#include "tools/base/option.h"
#include "tools/run/assumption.h"
#include "tools/run/summary.h"
#include "tools/search/sweep/baseline.h"

namespace gyre {

// The options of commands that report on several seeds.
struct ReportOptions {
  std::string ci = Option(&ci, "",
                          {.name = "ci",
                           .takes = "NAME",
                           .help = "github: print failures as GitHub annotations",
                           .page = HelpPage::kReports,
                           .choices = "github"});
  std::string junit = Option(
      &junit, "", {.name = "junit", .takes = "FILE", .help = "Write a JUnit report", .page = HelpPage::kReports});
};

struct SweepOutcome {
  uint64_t seed = 0;
  ExitStatus status = ExitStatus::kUnknown;
  RunSummary summary;              // of a finished run; for kBug only its seed is set
  std::string text;                // a one-line description of the failure, or empty
  std::string replay;              // the command that replays the run
  std::string command;             // the same without the store, which is gone after a CI job
  std::string drawn;               // faults that the sweep chose: "--p-loss 0.05"
  bool killed = false;             // by an outside process, so the seed must be run again
  int64_t rules = kRules;          // the rules version of the run
  std::optional<SeedEnd> against;  // with the old program
  Json files = {};                 // files that no earlier seed read (read_files.h), or null
  std::string saved_as = {};       // the seed file that already has the failure
  Settings settings = {};          // all options that the seed drew
  Assumptions assumes = {};        // with which the seed does not fail; empty for a bug
};
inline Seed SeedOf(const SweepOutcome& outcome) { return {outcome.seed, outcome.summary.is_varied}; }

// The group of a failure: its anomaly's kind with the site of the crash if it is one, "not-reproduced" or
// "internal-error".
std::string GroupOf(const SweepOutcome& outcome);
// A failure that needs an optional fault is kept apart from a bug of the same group.
std::string GroupKeyOf(const SweepOutcome& outcome);
inline bool IsFailure(const SweepOutcome& outcome) { return outcome.status != ExitStatus::kValid; }
// Its group lacks the subject, like the groups in reports for scripts.
SeedEnd EndOf(const SweepOutcome& outcome);
// Whether the seed fails, and differently from the old program.
bool IsNewFailure(const SweepOutcome& outcome);

// The line of --out.
std::string ToJsonLine(const SweepOutcome& outcome);

}  // namespace gyre
