// RunRecord: run.json, what a stored run was and what came of it; enough to run it again. Its reader and writer.
// Plain values.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "sim/rules.h"
#include "tools/run/run_result.h"
#include "tools/run/summary.h"
#include "tools/store/origin.h"
#include "tools/store/saved_pauses.h"

namespace gyre {

inline constexpr char kRunRecordFile[] = "run.json";
// The run of an unpacked pack, within the pack's directory (tools/pack).
inline constexpr char kRunOfPack[] = "/store/pack/run";
// The clause with which commands explain that a record with other rules than kRules may not be what a run does today.
inline constexpr char kOtherRules[] = "The recording is from another version of gyre";

struct NodeDigest {
  std::string name;
  std::string call_digest;
  uint64_t stops = 0;
  uint64_t calls = 0;
};

struct RunRecord {
  int64_t rules = kRules;  // by which the run was done
  std::string version;     // of gyre
  RunConfig config;
  std::string program;  // XXH3 of the program's file
  RunSummary result;    // its store is the directory it was read from
  std::vector<NodeDigest> nodes;
  std::vector<std::pair<std::string, std::string>> manifest;  // path and XXH3, sorted by path
  std::vector<SavedPause> pauses;                             // the first ones at the user's lines
  std::optional<RunOrigin> origin;                               // a seed file has none
  std::map<std::string, std::string> listings = {};              // as in RunResult
  // Only in a seed file (seed_inputs.h).
  std::string other_inputs = {};  // one hash for the environment, and for the files that `manifest` omits
  int64_t project_depth = 0;  // of the checkout in which a seed file was saved; 0: unknown
  std::string project_checksum;  // of that checkout's path; empty: unknown
  bool is_edited = false;         // someone has changed `config`, so `result` is that of another run
};

RunRecord MakeRecord(const RunConfig& config, const RunResult& result);

// run.json's text, and its value.
std::string ToText(const RunRecord& record);
Json ToJson(const RunRecord& record);
// Reads each format (migrate.h). Errors are clauses: "it has no format number".
absl::StatusOr<RunRecord> RecordFromJson(Json json);
// Reads the run in `directory`, and relocates it to this machine. `project` is as for Relocate. Errors name the file
// and say what is wrong with it.
absl::StatusOr<RunRecord> ReadRecord(const std::string& directory, const std::string& project = "");

// Writes all files of a finished run to `directory` but those that were streamed: run.json, results.json, results.edn,
// the history in three formats, and the system calls.
absl::Status WriteRun(const std::string& directory, const RunRecord& record, const RunResult& result);

}  // namespace gyre
