// One stored run in this process: a seed of `gyre test`, or the run of a sweep without its faults. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "tools/search/sweep/sweep_options.h"
#include "tools/workflow/stored_run.h"

namespace gyre {

// gyre.toml can have each of these.
struct TestCommandOptions : TestOptions, OutputOptions {
  std::optional<Seed> seed =
      Option(&seed, {}, {.name = "seed", .takes = "N", .help = "Seed, such as 7 or s7 (default: random)"});
  uint64_t test_count = Option(&test_count, 1,
                               {.name = "test-count",
                                .takes = "N",
                                .help = "Number of runs, with consecutive seeds",
                                .min = 1,
                                .max = kBillion});
  bool keep_files =
      Option(&keep_files, false,
             {.name = "keep-files", .help = "Store the files that nodes wrote", .page = HelpPage::kReports});
  bool plots =
      Option(&plots, false, {.name = "plots", .help = "Draw the run, like `gyre plot`", .page = HelpPage::kReports});
  bool log_stderr =
      Option(&log_stderr, false,
             {.name = "log-stderr", .help = "Print what nodes write to stderr", .page = HelpPage::kReports});
  bool log_net_send =
      Option(&log_net_send, false,
             {.name = "log-net-send", .help = "Print messages when they are sent", .page = HelpPage::kReports});
  bool log_net_recv =
      Option(&log_net_recv, false,
             {.name = "log-net-recv", .help = "Print messages when they arrive", .page = HelpPage::kReports});
};

// Stores the run as the latest one. `surroundings` needs only the caller's listeners. Errors are Run's.
absl::StatusOr<StoredRun> RunSeed(const RunConfig& config, const OutputOptions& options, RunSurroundings surroundings);

SweepOutcome OutcomeOf(const RunConfig& config, const StoredRun& run);

// HintFor. It may start the cluster once more, to test a hint.
std::string AdviceFor(const RunConfig& config, const StoredRun& run, bool has_report = false);

}  // namespace gyre
