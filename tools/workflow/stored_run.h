// One run with its files: Run, run again and compare if asked, and write what is to be kept. What test, replay and
// sweep share. One thread.
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "tools/explain/comparison.h"
#include "tools/run/run.h"
#include "tools/secrets/masking.h"
#include "tools/store/run_record.h"

namespace gyre {

// Calls of a node that a doublecheck keeps, in memory.
inline constexpr size_t kMostComparedCalls = 1u << 20;

struct StoredRunOptions {
  RunSurroundings surroundings;  // its directory is where the files go; empty: nowhere
  bool doublecheck = false;
  std::function<bool(const RunResult& first)> skips_doublecheck;  // optional
  std::string second_directory;  // for the second run's files; empty: none
  bool write_valid = true;       // false: only failing runs get more than their streamed files
  bool decode_valid = false;     // true: a passing run gets its requests.jsonl too
};

struct StoredRun {
  RunResult result;
  RunRecord record;
  Comparison comparison;  // of the doublecheck
  absl::Status files;     // why the files are not whole
  std::string picture;    // the first picture of an anomaly, as a path after the run's directory; may be empty
  ValueMasker masker;     // has the run's secrets, and the credentials in its decoded requests
  ExitStatus status = ExitStatus::kUnknown;
};

// Errors are Run's.
absl::StatusOr<StoredRun> RunAndWrite(const RunConfig& config, const StoredRunOptions& options);

}  // namespace gyre
