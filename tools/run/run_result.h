// RunResult: everything that one run produced. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "checkers/verdict.h"
#include "sim/host/tracee/code_event.h"
#include "sim/host/tracee/logged_call.h"
#include "sim/loop/simulation.h"
#include "sim/test_output/test_list.h"
#include "tools/run/config.h"
#include "tools/run/failed_tests.h"
#include "tools/run/obligation.h"

namespace gyre {

struct NodeReport {
  std::string name;
  Digest call_digest;
  uint64_t stops = 0;  // ptrace stops: the cost
  uint64_t calls = 0;
  std::vector<LoggedCall> call_log = {};      // with keep_calls
  std::vector<std::string> connects = {};     // as in ProcessReport
  Json leak = {};                             // the facts of its first leak, or null
  std::vector<std::string> unsupported = {};  // as in ProcessReport
  bool has_sanitizer = false;                 // a process had the runtime of a sanitizer or of Go's race detector
};

// A test's use of its Docker engine.
struct DockerUse {
  uint64_t containers = 0;
  uint64_t faults = 0;                  // of --nemesis
  std::vector<std::string> notes = {};  // on requests that the engine refused or served in part; not escaped
};

struct RunResult {
  SimulationResult simulation;
  // Set if secrets were masked (run_mask.h). Only a checker may read the real history.
  std::optional<History> real_history;
  Obligations obligations;
  Validity valid = Validity::kUnknown;  // VerdictOf(obligations)
  // Maelstrom's map: {stats, availability, exceptions, net, workload, valid?}. tools/explain/describe.h
  // fills in its "anomalies" and "findings", and sets `text` and `leak`.
  Json results;
  std::string text;              // the first problem in one line
  std::optional<Anomaly> doubt;  // of the workload's checker, if its verdict is unknown
  Json extra_members;            // counts of the fields of responses that the protocol does not name, or null
  std::vector<Anomaly> anomalies;
  std::optional<Verdict> properties;   // of check_events; nullopt: it did not run
  std::string printed;                 // by check_events; masked, but not escaped
  absl::Status mistake;                // in check_events; only with RunSurroundings::allows_mistake
  std::set<std::string> event_shapes;  // of the events that it got (tools/run/run_events.h)
  // "exact", or "leaky" with `leak` naming the first leaking event.
  std::string grade = "exact";
  std::string leak;
  std::set<std::string> unpaused;      // the programs in which gyre could not pause the user's code
  std::optional<bool> paused_threads;  // whether gyre paused or reordered a server's threads; nullopt: none has any
  std::vector<NodeReport> nodes;
  std::vector<CodeEvent> code_events;  // as in HostConfig
  std::string call_digest;             // one string over all nodes
  // The regular files that the nodes opened read-only or mapped: path and XXH3, sorted.
  std::vector<std::pair<std::string, std::string>> manifest;
  std::map<std::string, std::string> listings;  // as ListingsOf in sim/host/manifest.h
  std::vector<Decision> unmatched_overrides;
  // The ids of the operations in RunConfig::script that succeeded, ascending.
  std::vector<uint64_t> scripted_successes;
  // With RunSurroundings::records_script, unless the workload cannot be scripted.
  std::optional<Script> script;
  Duration main_phase;  // its length, if there is a script
  FailedTests failed_tests;
  std::vector<int> sanitizer_pids;  // of the first node, as in ProcessReport
  std::string command_output;       // of `gyre run`; not masked, so it is only searched
  TestList tests;
  // These are set if the test had a Docker engine.
  std::optional<DockerUse> docker;
  NodeList created_nodes;
  std::map<std::string, RecordedImage> used_images;
  double wall_seconds = 0;        // from the first event to the verdict
  double start_seconds = 0;       // the part of wall_seconds until the setup was complete
  bool has_costly_start = false;  // a snapshot of the start would save time
  bool is_restored = false;       // the run continued from RunSurroundings::saved_start
  std::string no_snapshot;        // the reason why --seeds-per-start could not take a snapshot, or empty
  // Whether all that went to RunSurroundings.directory was written: a full disk costs the files, not the verdict.
  absl::Status files;
};

}  // namespace gyre
