// Trial: one run of a search. A child process makes the run, and sends its result as a line of JSON.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/source/line_report.h"
#include "tools/run/delay_tape.h"
#include "tools/run/run.h"
#include "tools/search/failure_gate.h"
#include "tools/trace/operation.h"

namespace gyre {

// A decision that a run took, with its subject.
struct TakenDecision {
  Decision decision;
  std::optional<Operation> operation = {};  // that it invoked; points into Trial::history
  uint64_t site = 0;                        // of a pause; 0: at a system call
};
// The position of the invocation in the history; -1 for other decisions.
inline int64_t PositionOf(const TakenDecision& taken) {
  return taken.operation ? int64_t{taken.operation->invoke} : -1;
}
// When the client learned whether the operation took effect, in ns; -1 if it never did.
inline int64_t AnsweredAt(const TakenDecision& taken) {
  return taken.operation && taken.operation->end != OpType::kInfo ? taken.operation->to.ns() : -1;
}

// `directory` has the run's files, or is empty.
using Describer = void (*)(const RunConfig& config, const std::string& directory, RunResult* result);

// The anomaly with the fewest operations among those of the run's kind, or else the finding that makes the run invalid.
struct Witness {
  std::vector<int64_t> operations;  // positions in the history, ascending
  Instant shown = Instant::Max();   // when the last of them completed; Max: unknown
};
Witness WitnessOf(const RunResult& result);

struct Trial {
  RunSummary summary;
  Json report;  // of TrialRequest::run
  bool is_restored = false;
  uint64_t events = 0;
  bool is_expensive = false;  // by CostOf, which does not depend on the machine
  bool has_unknown_outcome = false;
  // The rest is set only if the request asked for details.
  bool has_details = false;
  std::shared_ptr<const History> history;
  std::vector<TakenDecision> decisions;  // in order
  Instant main_start;
  std::shared_ptr<const DelayTape> tape;
  std::shared_ptr<const RunConfig> scripted;  // as from WithRecordedScript, if the request asked for it
  Witness witness;
  bool needs_final_phase = false;  // later operations might cure the failure, as with a lost element
};

// Replaces Run in the child process. `report` becomes Trial::report.
using TrialRunner = std::function<absl::StatusOr<RunResult>(size_t number, const RunConfig& config,
                                                            RunSurroundings given, Json* report)>;

// The results that a search wants from a run. All pointers are borrowed.
struct TrialRequest {
  bool wants_details = false;
  bool wants_script = false;
  const FailureGate* only_for = nullptr;  // details of other runs are not wanted
  Describer describe = nullptr;           // gives the summary its `text` and `leak`
  const LineReport* lines = nullptr;      // the reply has the lines that are new
  std::string_view wanted_text = {};      // for MarkWantedText; Trials sets it
  TrialRunner run = nullptr;
  size_t number = 0;  // of the candidate
};

// Records whether the command's output has the text of --match, since a summary does not keep the output.
void MarkWantedText(std::string_view text, RunResult* result);
// Makes the run in this process, and returns the reply.
std::string RunTrial(const RunConfig& config, RunSurroundings surroundings, const TrialRequest& request);
// `lines` gets the new lines, if the request asked for them.
absl::StatusOr<Trial> ParseTrial(const std::string& reply, const RunConfig& config, LineReport* lines);

}  // namespace gyre
