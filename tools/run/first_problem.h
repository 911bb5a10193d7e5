// Finds the problem that a run reports first, and makes its Failure. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/run/failure.h"
#include "tools/run/run_result.h"

namespace gyre {

// A finding that comes first, and explains all others.
inline constexpr char kDefaultDateFails[] = "date";

// At most one field is set, and it points into the result.
struct FirstProblem {
  const Anomaly* anomaly = nullptr;
  bool ended_early = false;
  const RunFinding* finding = nullptr;
};
FirstProblem FirstProblemOf(const RunResult& result);

Failure FailureOf(const RunResult& result);

// The positions in the history of the operations that an anomaly's witness names, ascending.
std::vector<int64_t> NamedOperations(const Json& witness);

// The positions of the operations that the first problem names.
std::vector<int64_t> OperationsOfFailure(const RunResult& result);
// The time at which the last operation of `positions` completed.
std::optional<Instant> EndOfOperations(const std::vector<int64_t>& positions, const History& history);
// When the last operation or event of the anomaly's witness ended.
std::optional<Instant> EndOfAnomaly(const Anomaly& anomaly, const History& history);
// The position of the first fault, or the size of the history.
size_t FirstFaultIn(const History& history);
// As WitnessStep::f.
std::string_view StepNameOf(const Op& op);

// Whether no later operation can explain the anomaly. Others, such as a lost element, may depend on the final reads.
bool IsCertainAnomaly(std::string_view kind);

}  // namespace gyre
