// SweepOutcome: how one seed of a sweep ended. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/rules.h"
#include "tools/base/exit_status.h"
#include "tools/base/option.h"
#include "tools/run/summary.h"
#include "tools/search/sweep/baseline.h"

namespace gyre {

// The options of commands that report on several seeds.
struct ReportOptions {
  std::string ci = Option(&ci, "", {.name = "ci",
                                    .takes = "NAME",
                                    .help = "github: print failures as GitHub annotations",
                                    .page = HelpPage::kReports,
                                    .choices = "github"});
  std::string junit = Option(&junit, "", {.name = "junit",
                                          .takes = "FILE",
                                          .help = "Write a JUnit report",
                                          .page = HelpPage::kReports});
};

struct SweepOutcome {
  uint64_t seed = 0;
  ExitStatus status = ExitStatus::kUnknown;
  RunSummary summary;  // of a run that ended; only its seed is meant for kBug
  std::string text;    // in a line: what is wrong; empty when nothing is
  std::string replay;  // the command that does it again
  std::string command;  // the same without the store, which a job of CI takes with it
  std::string drawn;   // faults that the sweep drew by itself: "--p-loss 0.05"
  bool killed = false;  // from outside: it says nothing of the seed, which is still to be done
  int64_t rules = kRules;  // by which the run was done
  std::optional<SeedEnd> against;  // with the old program
  Json files = {};                 // that no earlier seed has read (read_files.h), or null
};
inline Seed SeedOf(const SweepOutcome& outcome) { return {outcome.seed, outcome.summary.is_varied}; }

// The group of a failure: its anomaly's kind with the site of the crash if it is one, "not-reproduced" or
// "internal-error".
std::string GroupOf(const SweepOutcome& outcome);
inline bool IsFailure(const SweepOutcome& outcome) { return outcome.status != ExitStatus::kValid; }
SeedEnd EndOf(const SweepOutcome& outcome);
// Whether it is a failure, and not the one that the old program has in this seed.
bool IsNewFailure(const SweepOutcome& outcome);

// The line of --out.
std::string ToJsonLine(const SweepOutcome& outcome);

}  // namespace gyre
