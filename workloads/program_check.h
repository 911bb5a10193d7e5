// The checks of a workload program: its model, its invariants and a built-in checker. One thread.
#pragma once

#include "absl/status/statusor.h"
#include "checkers/check_options.h"
#include "checkers/user_call.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"
#include "workloads/program.h"

namespace gyre {

// Runs each check that the program has. `keyed` is as in UserCallsIn. An error is a mistake in the workload.
absl::StatusOr<Verdict> CheckWithProgram(WorkloadProgram& program, const History& history, const CheckOptions& options,
                                         bool keyed = false);

// Whether `check` or `check_final` fails in a way that later results of the final operations might cure.
absl::StatusOr<bool> FailsFinalCheck(WorkloadProgram& program, const History& history, const CheckOptions& options);

// An operation as the program's checks get it, without its index.
Json EntryForCheck(const History& history, const UserCall& call, const CheckOptions& options);

// The anomaly of a check's response, without the operations or events that it names. The field `named` must list
// indexes below `count`.
absl::StatusOr<Anomaly> AnomalyOfViolation(const Json& violation, std::string_view named, size_t count);

// Rejects an unknown built-in checker, and options that the checker does not have.
absl::Status CheckCheckerOf(const WorkloadDescription& description);

}  // namespace gyre
