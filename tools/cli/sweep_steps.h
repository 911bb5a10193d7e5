// The steps of `gyre sweep` before and after its seeds. Most of them run another command of gyre. One thread.
#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "tools/base/command_line.h"
#include "tools/base/console.h"
#include "tools/base/exit_status.h"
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

  void AddFailure(const SweepOutcome& outcome);
  // The line of --json.
  std::string JsonLine() const;
};

// Runs --prepare, and completes the run and the seeds of `line`. Errors are one sentence.
absl::Status ResolveSweep(CommandLine<SweepOptions>* line);

// The version of --against, if there is one. REQUIRES: ResolveSweep has succeeded.
absl::StatusOr<std::optional<OldVersion>> OldVersionOf(CommandLine<SweepOptions>* line);

// Runs `gyre test` with the sweep's options, except for its faults. Prints the report only if the run is not valid.
SweepEnd RunWithoutFaults(const CommandLine<SweepOptions>& line, const Console& console);

// Both do nothing unless the previous step has left a run in `end`.
void ShrinkAndExplain(const SweepOptions& options, const Console& console, SweepEnd* end);
void SaveAsRegressionTest(const SweepOptions& options, const Console& console, SweepEnd* end);

}  // namespace gyre
