// The generators and the clients of a workload program. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/net/decisions.h"
#include "workloads/program.h"
#include "workloads/program_script.h"
#include "workloads/workload.h"

namespace gyre {

// The kind of decision that gives `generate` one number. The shrinker lowers these numbers.
inline constexpr char kDrawKind[] = "draw";

// Everything is borrowed, and must outlive the run.
struct ProgramLoad {
  WorkloadProgram* program = nullptr;
  std::string driver;  // the node on which the program invokes operations
  Decisions* decisions = nullptr;
  absl::Status* mistake = nullptr;            // gets the first error of `generate`, which ends the main phase
  std::vector<DerivedOp>* derived = nullptr;  // optional
};

// Rejects a workload that has no source of operations, or no way to invoke them.
absl::Status CheckCanRun(const WorkloadDescription& description, bool has_protocol_nodes);

// REQUIRES: CheckCanRun accepts the program's description.
Workload MakeProgramWorkload(const ProgramLoad& load, const WorkloadOptions& options);

}  // namespace gyre
