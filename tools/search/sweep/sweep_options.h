// The options of `gyre sweep`. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/resolve/run_options.h"
#include "tools/run/seed_range.h"
#include "tools/run/store/store.h"
#include "tools/run/worker_pool.h"
#include "tools/search/sweep/coverage.h"
#include "tools/search/sweep/outcome.h"
#include "tools/search/sweep/variation.h"

namespace gyre {

struct SweepOptions {
  RunOptions run;
  JobOptions pool;
  StoreOptions place;
  ReportOptions report;
  VariationOptions variation;
  std::optional<Seed> seed = Option(&seed, {}, {.name = "seed",
                                                .takes = "N",
                                                .help = "Run only this seed",
                                                .page = HelpPage::kSweeps});
  std::optional<SeedRange> seeds = Option(&seeds, {}, {.name = "seeds",
                                                       .takes = "A-B",
                                                       .help = "Range of seeds to run (inclusive)"});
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

}  // namespace gyre
