// The operations of the recovery check follow the final reads. A checker that expects every write in those reads must
// not expect these writes. Pure functions.
#pragma once

#include <cstddef>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// The position of the first operation of the recovery check, or the size of the history.
size_t StartOfRecovery(const History& history);
History BeforeRecovery(const History& history);

// Checks the whole history. A failure that shows before the recovery check is reported without that check's operations,
// because the shrinker leaves them out.
absl::StatusOr<Verdict> CheckEarlyPhasesFirst(const History& history,
                                              absl::FunctionRef<absl::StatusOr<Verdict>(const History&)> check);

// Checks the history up to the recovery check. If that finds no anomaly, checks the whole history, in which data of the
// recovery check may be missing.
Verdict CheckAroundFinalReads(const History& history, absl::FunctionRef<Verdict(const History&)> check);

}  // namespace gyre
