// The options of `gyre sweep`. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/resolve/run_options.h"
#include "tools/run/seed_range.h"
#include "tools/run/worker_pool.h"
#include "tools/search/sweep/outcome.h"
#include "tools/search/sweep/variation.h"
#include "tools/store/store.h"

namespace gyre {

// The options that define a test. `gyre test` and `gyre sweep` have them, and a stored run remembers them (FoundBy).
struct TestOptions {
  RunOptions run;
  VariationOptions variation;
  std::string prepare = Option(&prepare, "", {.name = "prepare",
                                              .takes = "COMMAND",
                                              .help = "Shell command to run first, outside the simulation"});
};

// The other options that both commands have.
struct OutputOptions {
  StoreOptions place;
  ReportOptions report;
  bool doublecheck = Option(&doublecheck, false, {.name = "doublecheck",
                                                  .help = "Run each seed twice, and compare the two runs"});
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
};

struct SweepOptions : OutputOptions {
  // Whether this process runs all seeds of the sweep.
  bool is_whole() const { return engine == "local" && !batch.has_value(); }

  JobOptions pool;
  bool redact = Option(&redact, false, {.name = "redact",
                                        .help = "Quote no output of programs in the JUnit report",
                                        .page = HelpPage::kReports});
  std::optional<Seed> seed = Option(&seed, {}, {.name = "seed",
                                                .takes = "N",
                                                .help = "Run only this seed",
                                                .page = HelpPage::kSweeps});
  std::optional<SeedRange> seeds = Option(&seeds, {}, {.name = "seeds",
                                                       .takes = "A-B",
                                                       .help = "Range of seeds to run (inclusive)"});
  std::optional<uint64_t> first_seed = Option(&first_seed, {}, {.name = "first-seed",
                                                                .takes = "N",
                                                                .help = "Without --seeds: start at this seed",
                                                                .page = HelpPage::kSweeps,
                                                                .max = kBillion - 1});
  bool shrink = Option(&shrink, false, {.name = "shrink", .help = "Shrink and explain the first failure"});
  bool save = Option(&save, false, {.name = "save",
                                    .help = "Run once without faults, sweep until a new failure, shrink and explain "
                                            "it, and save it in seeds/"});
  Duration shrink_budget = Option(&shrink_budget, Seconds(60), {.name = "shrink-budget",
                                                                .takes = "SECONDS",
                                                                .help = "Real-time limit for --shrink",
                                                                .page = HelpPage::kSweeps});
  std::optional<std::string> against =
      Option(&against, {}, {.name = "against",
                            .takes = "OLD",
                            .help = "Old version to run too; only regressions fail"});
  std::string out = Option(&out, "", {.name = "out",
                                      .takes = "FILE",
                                      .help = "Write a JSON line for each seed",
                                      .letter = 'o',
                                      .page = HelpPage::kReports});
  std::string coverage = Option(&coverage, "", {.name = "coverage",
                                                .takes = "FILE",
                                                .help = "Write line coverage in lcov format",
                                                .page = HelpPage::kReports});
  std::string exercised = Option(&exercised, "", {.name = "exercised",
                                                  .takes = "FILE",
                                                  .help = "Write what the sweep tested, as JSON",
                                                  .page = HelpPage::kSweeps});
  uint64_t keep = Option(&keep, 100, {.name = "keep",
                                      .takes = "N",
                                      .help = "Runs to store per failure group",
                                      .page = HelpPage::kReports,
                                      .max = kBillion});
  std::optional<uint64_t> stop_after = Option(&stop_after, {}, {.name = "stop-after",
                                                                .takes = "N",
                                                                .help = "Stop after this many failures",
                                                                .page = HelpPage::kSweeps,
                                                                .min = 1,
                                                                .max = kBillion});
  std::string db = Option(&db, "", {.name = "db",
                                    .takes = "FILE",
                                    .help = "Save results to FILE, and resume from it",
                                    .page = HelpPage::kSweeps});
  std::optional<Duration> time_budget = Option(&time_budget, {}, {.name = "time-budget",
                                                                  .takes = "SECONDS",
                                                                  .help = "Stop starting seeds after this real time",
                                                                  .page = HelpPage::kSweeps});
  Ratio doublecheck_ratio = Option(&doublecheck_ratio, {5, 100}, {.name = "doublecheck-ratio",
                                                                  .takes = "RATIO",
                                                                  .help = "Fraction of seeds to run twice and compare",
                                                                  .page = HelpPage::kSweeps,
                                                                  .max = 1});
  std::string engine = Option(&engine, "local", {.name = "engine",
                                                 .takes = "NAME",
                                                 .help = "local, parallel (GNU parallel) or slurm",
                                                 .page = HelpPage::kSweeps,
                                                 .choices = "local parallel slurm"});
  std::string hosts = Option(&hosts, "", {.name = "hosts",
                                          .takes = "A,B",
                                          .help = "ssh logins for --engine parallel",
                                          .page = HelpPage::kSweeps});
  std::optional<uint64_t> batch = Option(&batch, {}, {.name = "batch",
                                                      .takes = "N",
                                                      .help = "Seeds per job; an array job runs only its batch",
                                                      .page = HelpPage::kSweeps,
                                                      .min = 1,
                                                      .max = kBillion});
};

struct SweepCommandOptions : TestOptions, SweepOptions {};

}  // namespace gyre
