// SweepRecord: how each seed of a sweep ended, in the store, for `gyre serve` to draw as a grid: a file of JSON lines,
// STORE/sweeps/<time>-<workload>.jsonl. Its first line is {"gyre-sweep": 1, "workload", "program", "settings", "first",
// "last", "command", "varies", "version"};
// each other {"seed", "state"} and, unless the state is "valid", "group", "text", "replay" and, if it was stored,
// "run". It grows as seeds end, so a reader finds whole lines and perhaps the beginning of one. One thread.
#pragma once

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "sim/base/file.h"
#include "tools/run/seed_range.h"
#include "tools/search/sweep/outcome.h"

namespace gyre {

// What a sweep is of.
struct SweepSubject {
  std::string workload;
  std::string program;   // its file's name: sweeps of one program are compared, also when it was built anew
  std::string settings;  // equal where the same seed means the same run but for the program; any text
  std::string command;
  SeedRange seeds;
  std::string varies = {};  // SettingsDigest of the run before seeds draw options; empty: they draw none
  std::string version = {};  // ProgramFiles::digest
};

// Identifies a configuration, but for its seed.
std::string SettingsDigest(RunConfig config);
// Whether one of the last sweeps in the store ran this run's seed with drawn options.
bool WasVariedBySweep(const std::string& store, const RunConfig& config);

class SweepRecord {
 public:
  // Errors say what cannot be written.
  static absl::StatusOr<std::unique_ptr<SweepRecord>> Create(const std::string& store, const SweepSubject& subject);
  // On its way to the disk when it returns.
  // `exercised` covers all seeds so far, as in SweepCoverage::ToJson. It may be null.
  absl::Status Add(const SweepOutcome& outcome, Json exercised = {});

 private:
  SweepRecord(std::string store, std::unique_ptr<AppendFile> file) : store_(std::move(store)), file_(std::move(file)) {}

  const std::string store_;
  const std::unique_ptr<AppendFile> file_;
};

}  // namespace gyre
