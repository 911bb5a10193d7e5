// Steps: the operations and the faults of a run in one list, which the shrinker's passes edit. Plain values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/search/trial.h"

namespace gyre {

// An operation, or a fault with its end. Times count from the start of the main phase.
struct RunStep {
  Duration from = {};
  Duration to = {};
  std::string name = {};         // of the operation or the nemesis
  std::vector<Fault> acts = {};  // of a fault

  // The workload itself schedules an operation without `op`, such as a final one. `decision` keeps or removes it.
  std::optional<ScriptedOp> op = {};
  std::string decision = {};
  uint32_t client = 0;
  OpType outcome = OpType::kOk;
  std::vector<std::string> keys = {};
  bool is_final = false;
  bool is_witness = false;
  bool is_related = false;  // it uses a key of the witness, or the witness has no key

  bool is_fault() const { return !acts.empty(); }
  bool is_main_operation() const { return !is_fault() && !is_final; }
};
using Steps = std::vector<RunStep>;

// By time. `config` has the faults and the script of `trial`. Operations before the main phase are not steps.
// Final operations are steps only if the failure is certain without them.
Steps StepsOf(const RunConfig& config, const Trial& trial);
// The run with only these steps. Its main phase lasts at least until the last operation has begun.
RunConfig WithSteps(RunConfig config, const Trial& trial, Steps steps);
// The same with a new time limit. Later steps are dropped, except for final operations.
RunConfig WithStepsUntil(RunConfig config, const Trial& trial, Steps steps, Duration limit);

// Also keeps the operations whose results the selected ones need.
Steps Select(const Steps& steps, absl::FunctionRef<bool(const RunStep&)> is_kept);
// REQUIRES: `moved` keeps the order of times.
RunStep Moved(RunStep step, absl::FunctionRef<Duration(Duration)> moved);
// The step with an end at `latest` or before, if it is a fault.
RunStep Healed(RunStep step, Duration latest);
// The times at which an operation of the main phase begins, or a fault begins or ends. Ascending and unique.
std::vector<Duration> TimesOf(const Steps& steps);

inline Duration NextMillisecond(Duration time) { return Milliseconds(time.ns() / 1'000'000 + 1); }

}  // namespace gyre
