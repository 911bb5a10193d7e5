// RunSummary: one run in a few words and numbers: what --json prints, what a sweep's children send to their parent and
// --out keeps, and the result member of run.json. Plain values.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/exit_status.h"
#include "tools/run/first_problem.h"
#include "tools/run/run_result.h"

namespace gyre {

struct RunSummary {
  uint64_t seed = 0;
  bool is_varied = false;  // as in Seed
  Validity valid = Validity::kUnknown;
  Obligations obligations = {};      // none in a seed file, or from a release without them
  std::string reason = "completed";  // why it ended, a word of EndReason
  std::string grade = "exact";
  std::string leak;
  std::string digest;       // hexadecimal; empty: the run has none (stuck, interrupted)
  std::string call_digest;  // over all nodes; empty like digest
  Duration virtual_time;
  double wall_seconds = 0;  // from the first event to the verdict
  uint64_t operations = 0;
  uint64_t messages = 0;
  uint64_t packets = 0;     // between sockets
  std::string store;        // the run's directory; empty: not stored
  std::string doublecheck;  // "equal", "different", "impossible" (no digest); empty: not done
  Failure failure;          // the first problem
  std::string text;         // the same in one line
  // Whether an operation shows it that was invoked after the main phase, when the system had time to recover. Not in
  // JSON.
  bool at_end = false;
  bool in_recovery = false;  // only the recovery check shows it, and `operations` includes that check; not in JSON
  bool has_costly_start = false;  // as in RunResult; not in JSON
  Coverage coverage;
  FailedTests failed_tests = {};  // not in JSON
  std::optional<DockerUse> docker = {};
  std::set<std::string> unpaused = {};  // as in RunResult
  std::optional<bool> paused_threads = {};  // likewise
};

// Whether it is an integer that AsUint takes.
bool IsCount(const Json& json);

RunSummary Summarize(const RunConfig& config, const RunResult& result);
Json ToJson(const RunSummary& summary);
// Who adds up runs wants "coverage" too, which a stored run has in its journal.
Json ToJsonWithCoverage(const RunSummary& summary);
// Of either: a summary without coverage has none.
absl::StatusOr<RunSummary> SummaryFromJson(const Json& json);

// kOther unless the run is invalid. A run in which several tests fail has the saved test among them.
FailureMatch MatchOf(const Failure& saved, const RunSummary& run, bool is_edited = false);

// For a run whose verdict gyre cannot trust. `text` becomes its first problem.
void MakeUnknown(const std::string& text, RunSummary* summary);

// 0, 1 or 2; 130 when it was interrupted.
ExitStatus StatusOf(const RunSummary& summary);

}  // namespace gyre
