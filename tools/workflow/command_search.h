// The search of `gyre run`: a user's command under one seed after another, until it fails. One thread.
#pragma once

#include "tools/explain/sweep_report.h"
#include "tools/resolve/user_command.h"
#include "tools/run/seed_range.h"
#include "tools/search/trials.h"
#include "tools/store/store.h"

namespace gyre {

struct RunCommandOptions {
  UserCommandOptions command;
  StoreOptions place;
  SearchOptions search;
  ReportOptions report;
  std::optional<Seed> seed =
      Option(&seed, {}, {.name = "seed", .takes = "N", .help = "Run only this seed, and stream its output"});
  SeedRange seeds = Option(
      &seeds, {1, 100},
      {.name = "seeds", .takes = "A-B", .help = "Seeds to try (default: 1-100, or more if seeds share a start)"});
  bool doublecheck =
      Option(&doublecheck, false, {.name = "doublecheck", .help = "With --seed: run twice and compare the runs"});
  bool keep_going = Option(&keep_going, false, {.name = "keep-going", .help = "Try all seeds, and sort all failures"});
  std::string match =
      Option(&match, "", {.name = "match", .takes = "TEXT", .help = "Search on until a failure has this text"});
  std::vector<std::string> ignore = Option(&ignore, {},
                                           {.name = "ignore",
                                            .takes = "TEXT",
                                            .help = "Ignore tests with TEXT in their names (repeatable)",
                                            .form = ListForm::kRepeated});
  std::string coverage =
      Option(&coverage, "", {.name = "coverage", .takes = "FILE", .help = "Write line coverage in lcov format"});
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
  bool has_seeds = false;  // --seeds was given
};

// Runs the seeds, explains their failures and writes the reports. Errors are mistakes of usage.
absl::StatusOr<ExitStatus> SearchCommand(RunConfig config, const RunCommandOptions& options, const Console& console);

}  // namespace gyre
