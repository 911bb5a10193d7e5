// One run with its files: Run, run again and compare if asked, and write what is to be kept. What test, replay and
// sweep share. One thread.
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "tools/explain/comparison.h"
#include "tools/run/run.h"
#include "tools/secrets/value_masker.h"
#include "tools/store/run_record.h"
#include "tools/store/store.h"

namespace gyre {

// Calls of a node that a doublecheck keeps, in memory.
inline constexpr size_t kMostComparedCalls = 1u << 20;

struct StoredRunOptions {
  RunSurroundings surroundings;  // its directory is where the files go; empty: nowhere
  bool doublecheck = false;
  std::function<bool(const RunResult& first)> skips_doublecheck = nullptr;
  std::string second_directory = {};  // for the second run's files; empty: none
  bool write_valid = true;            // false: only failing runs get more than their streamed files
  bool decode_valid = false;          // true: a passing run gets its requests.jsonl too
  bool keeps_calls = true;            // false: no last system calls are stored, so the run can restore a search's start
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

// Commits a written run whose check_events has a mistake. Returns the mistake, with the command that checks the run.
absl::Status StoreMistake(const absl::Status& mistake, const RunConfig& config, StoreEntry* entry);

struct StoreRequest {
  std::string store;
  bool becomes_latest = false;
  // May add files to the finished run. An error discards the run.
  std::function<absl::Status(const std::string& directory, const StoredRun& run)> before_commit = nullptr;
};

// Runs `config` in a new directory of the store, and sets `record.result.store` to that directory. A run that cannot be
// stored still has its result, and `files` says what went wrong. Errors are those of Run and of `before_commit`.
absl::StatusOr<StoredRun> RunAndStore(const RunConfig& config, const StoreRequest& request,
                                      StoredRunOptions options = {});
// Returns the run's directory, or the reason why it has none.
absl::StatusOr<std::string> DirectoryOf(const absl::StatusOr<StoredRun>& run);

}  // namespace gyre
