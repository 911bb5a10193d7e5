// The steps of a bare `gyre sweep` before and after its seeds, and the result of all steps. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "tools/base/console.h"
#include "tools/base/exit_status.h"
#include "tools/workflow/resolved_sweep.h"
#include "tools/workflow/stored_run.h"

namespace gyre {

// The result of the whole command.
struct SweepEnd {
  ExitStatus status = ExitStatus::kValid;
  const char* stage = "sweep";
  Json failures = Json::Object();  // by group: its first seed, and its size
  Json exercised = {};             // the content of --exercised
  Obligations obligations = {};
  bool has_new_bug = false;        // an invalid run that no seed file has; it may not be stored
  std::string first_invalid = {};  // a run directory
  bool is_assumed = false;         // that run fails only because of an optional fault
  std::string assumptions = {};    // the last lines of the output
  std::string shrunk = {};         // a run directory
  std::string seed_file = {};
  std::vector<std::string> known = {};  // seed files that still fail
  Json seeds = {};                      // which ones ran

  void AddFailure(const SweepOutcome& outcome);
  // The line of --json.
  std::string JsonLine() const;
};

// Seed 1 of the test without its faults. Errors are one sentence.
absl::StatusOr<RunConfig> ConfigWithoutFaults(const ResolvedTest& test);
// RunSeed with a progress line.
absl::StatusOr<StoredRun> RunWithoutFaults(const RunConfig& config, const SweepOptions& options,
                                           const Console& console);

// Saves `end->shrunk` in seeds/, and sets `end->seed_file`. Returns the lines to print after the report.
std::string SaveAsRegressionTest(const SweepOptions& options, const Console& console, SweepEnd* end);

}  // namespace gyre
