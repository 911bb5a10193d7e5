// The steps of `gyre sweep` before and after its seeds. Most of them run another command of gyre. One thread.
#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "tools/base/command_line.h"
#include "tools/base/console.h"
#include "tools/base/exit_status.h"
#include "tools/cli/known_failures.h"
#include "tools/resolve/old_version.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {

// The last seed of a sweep that has only a time budget.
inline constexpr uint64_t kLastOfEndlessSweep = 1'000'000'000;

// The result of the whole command.
struct SweepEnd {
  ExitStatus status = ExitStatus::kValid;
  const char* stage = "sweep";
  Json failures = Json::Object();  // by group: its first seed, and its size
  Json exercised = {};             // the content of --exercised
  std::string first_invalid = {};  // a run directory
  std::string shrunk = {};         // a run directory
  std::string seed_file = {};
  std::vector<std::string> known = {};  // seed files that still fail
  Json seeds = {};                      // which ones ran

  void AddFailure(const SweepOutcome& outcome);
  // The line of --json.
  std::string JsonLine() const;
};

// Runs --prepare, and completes the run and the seeds of `line`. Errors are one sentence.
absl::Status ResolveSweep(CommandLine<SweepOptions>* line);

// The version of --against, if there is one. REQUIRES: ResolveSweep has succeeded.
absl::StatusOr<std::optional<OldVersion>> OldVersionOf(CommandLine<SweepOptions>* line);

// Runs `gyre test` with the sweep's options, except for its faults. Prints the report only for a new problem.
SweepEnd RunWithoutFaults(const CommandLine<SweepOptions>& line, const KnownFailures& known, const Console& console);

// Does nothing unless the sweep has left a run in `end`. With `saves`, the smaller run becomes a regression test.
void ShrinkAndExplain(const SweepOptions& options, bool saves, const Console& console, SweepEnd* end);

}  // namespace gyre
