// Run: the one function in the middle. Everything else (test, replay, sweep, ...) is a combinator over it.
// No command line, no printing.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/host/tracee/pause_points.h"
#include "sim/loop/simulation.h"
#include "tools/run/config.h"
#include "tools/run/run_result.h"

namespace gyre {

class Host;
class ThreadDriver;
class WorkloadProgram;
struct LineReport;
struct SavedStart;

// Where a run's by-products go and how it is run; nothing here may change a record.
struct RunSurroundings {
  std::string directory;  // journal, node-logs and decisions go here as they come; empty: nowhere
  int core = -1;          // pin to this core; -1: the current one
  // Differ on purpose, for --doublecheck (docs/internals/simulation.md): reversed wait order, shifted descriptors, ...
  bool differ = false;
  std::function<void(const MachineEvent&)> varied;
  bool charges_real_time = false;  // a control for gyre's clock, as in HostConfig
  bool omits_breakpoints = false;  // a control for gyre's own breakpoints. REQUIRES: the run has no pauses.
  int hidden_failure = 0;          // a control for a sanitizer's report, as in HostConfig
  bool lists_tests = false;        // as in HostConfig. It changes the run, so the run must not be stored.
  bool needs_manifest = true;      // it hashes every file that the nodes read
  bool allows_mistake = false;     // in check_events, which is otherwise an error (RunResult::mistake)
  bool records_script = false;     // REQUIRES: no `workload_program`
  DelayTape* tape = nullptr;       // borrowed; the run records into it
  bool keep_files = false;
  size_t keep_calls = 0;  // so many of each node's system calls, in the result
  bool log_stderr = false;
  bool log_net_send = false;
  bool log_net_recv = false;
  std::string command;  // a shell line that does this run again: a failed CHECK prints it
  std::function<void(const Progress&)> progress;
  std::function<void(std::string_view line)> console;  // lines of --log-*, as the nodes wrote them: not escaped
  // For searches: each decision that is not the default, and before those of a message the message.
  std::function<void(const Decision&)> decided;
  std::function<void(const Message& message, const Roster& roster)> sent;
  // Each record of the journal, and the bytes that nodes write to stderr.
  std::function<void(const JournalRecord&)> recorded;
  std::function<void(size_t node, Instant time, std::string_view bytes)> logged;
  // Gets what threads do around each pause. It slows the run down, and a program could notice its single steps.
  std::function<void(const ThreadEvent&)> watch;
  std::function<void(const PassedPoint&)> at_point;  // gets each point at which a pause could begin
  LineReport* line_report = nullptr;                 // borrowed; the run adds to it
  // As in HostConfig.
  LineListener at_line;
  std::vector<LinePrint> prints;
  PrintListener printed;
  std::optional<int64_t> watches_code_from;
  ThreadDriver* driver = nullptr;
  Director* director = nullptr;  // borrowed; the one exception: it changes the run, and can list its changes
  // Called in each child process that becomes a workload or properties program outside the simulation.
  std::function<void()> before_workload;
  WorkloadProgram* workload_program = nullptr;  // borrowed; nullptr: the run starts that program itself
  const volatile int* interrupted = nullptr;
  std::string trace_node;  // the node whose system calls go to `console`; empty: none
  // The run stops after that instant, and ends when `at_until` has returned. If `live_node` is set, the nodes first
  // keep running for as long as `is_live` returns true (SimulationHooks).
  Instant until = Instant::Max();
  std::function<void(Host& host)> at_until;
  std::string live_node;
  std::function<bool()> is_live;
  // Borrowed (saved_start.h). The run saves its start in `save_start` and then ends with a "cancelled" error. A run
  // that would start like `saved_start` restores that start instead, and uses it up.
  SavedStart* save_start = nullptr;
  SavedStart* saved_start = nullptr;
};

// What checkers are told of the run beside its history.
CheckOptions CheckOptionsOf(const RunConfig& config);

// The verdict of the workload's own checker on a history, or a part of one. A mistake in a workload program makes
// the verdict unknown.
Verdict JudgeHistory(const RunConfig& config, const History& history);

// Whether the beginning of a history has an anomaly that no later operation can explain.
bool IsInvalidPrefix(const RunConfig& config, const History& history);

// Sets the verdict, the anomalies and the results from `result->simulation`. Run calls it.
void CheckResult(const RunConfig& config, RunResult* result);
// The same, if the verdict of the workload's checker is known.
void CheckResult(const RunConfig& config, Verdict workload, RunResult* result);
// Whether the run may be valid although no operation of the kind `f` succeeded during its load.
bool IsExcused(const SimulationResult& simulation, const std::string& f);

// An error is the user's or the machine's: one sentence that says what, where, and what to do.
absl::StatusOr<RunResult> Run(const RunConfig& config, const RunSurroundings& given);

// Whether Run would restore `surroundings.saved_start`. Starts no node.
bool FitsSavedStart(const RunConfig& config, const RunSurroundings& surroundings);

}  // namespace gyre
