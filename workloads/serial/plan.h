// TrialPlan: the value of a trial's marker, which a seed file stores as one operation. It names no key, result or
// message, so it still applies after a change of the program. Plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "checkers/serial/trial.h"
#include "sim/base/rng.h"

namespace gyre {

struct TrialStep {
  Json op;             // without its key
  uint64_t index = 0;  // for `generate`; unique in a plan
  // Only if the operation uses an earlier result, which differs for each key: the answers to the questions of
  // `generate`. {"earlier": 7} stands for the step with that index.
  Json::Array draws = {};

  const std::string& f() const { return op.Find("f")->AsString(); }
};

struct TrialFault {
  std::string kind;  // of the nemesis
  std::string node;
};

struct TrialPlan {
  uint64_t variant = 0;  // the seed of the trial's own choices
  std::vector<TrialStep> prefix = {};
  std::optional<TrialStep> a = {};  // a walk has none
  std::optional<TrialStep> b = {};  // nullopt: `a` overlaps itself
  std::vector<TrialFault> faults = {};
  uint64_t first_fault = 0;  // the interruptions before this one come last

  // Whether another step uses the result of `step`.
  bool Needs(const TrialStep& step) const;
};

Json ToJson(const TrialPlan& plan);
// Returns nullopt unless the operation begins a trial, and has a valid plan.
std::optional<TrialPlan> TrialPlanOf(std::string_view f, const Json& value);

// Whether a trial can interrupt an operation with that kind of fault.
bool CanInterrupt(std::string_view kind);

// Calls the user's `generate`. Returns null after a mistake in the workload.
using GenerateAnswer = absl::FunctionRef<absl::StatusOr<Json>(const Json& question)>;
using GenerateCall = std::function<Json(uint64_t index, GenerateAnswer answer)>;

// Steps that have run on one key, with a call for each.
struct KeyState {
  std::vector<TrialStep> steps;
  std::vector<TrialCall> calls;
};

// A random operation that can follow `state`.
std::optional<TrialStep> DrawStep(const GenerateCall& generate, const KeyState& state, uint64_t index, Draw& draw);
// The operation with the results of `state`. Null if those results give another kind of operation.
Json OperationAfter(const GenerateCall& generate, const KeyState& state, const TrialStep& step);

}  // namespace gyre
