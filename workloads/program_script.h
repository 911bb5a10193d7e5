// Questions to a workload program's `generate` about a script. One thread.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "sim/clients/script.h"
#include "workloads/program.h"

namespace gyre {

// The `f` and the value of an invocation (checkers/user_call.h). REQUIRES: CheckUserOp accepts `op`.
std::pair<Atom, Json> InvocationOf(Json op, const WorkloadDescription& description);

// A call of `generate` that got earlier operations.
struct DerivedOp {
  uint64_t index = 0;
  std::vector<Json> answers;                         // to its questions, in order
  std::vector<std::pair<size_t, uint64_t>> sources;  // the position of each earlier operation there, and its index
};

// Finds the arguments that came from earlier operations. It changes one value of an earlier operation at a time, and
// calls `generate` again. The program may exit over a changed value, so this must be its last use.
void LinkResults(WorkloadProgram& program, const std::vector<DerivedOp>& derived, Script* script);

// Rejects an operation whose `f` the program no longer generates. Its `invoke` and its model might ignore such an
// operation, and the run would pass. `history` is that of the script's run, and supplies the earlier operations.
absl::Status CheckStillGenerated(WorkloadProgram& program, const Script& script, const History& history);

}  // namespace gyre
