// Converts what an earlier release stored to the current format, in memory. Each reader calls one of these functions
// first, so no other code knows how old a file is. Pure functions.
#pragma once

#include "absl/status/status.h"
#include "sim/base/json.h"

namespace gyre {

// The `format` of run.json, of seed files, and of a sweep's claim and outcomes. They share one number, because a claim
// contains a run's `config`, and an outcome is a run's `result`. docs/internals/extending.md says how to raise it.
inline constexpr int kStoreFormat = 3;

// An error is a clause: "it has no format number". It is Unimplemented for a newer format, and then ends with advice.
// Damaged fields pass through, for the reader to report.
absl::Status MigrateRun(Json* run);          // run.json, or a seed file
absl::Status MigrateClaim(Json* claim);      // tools/resolve/claim.h
absl::Status MigrateOutcome(Json* outcome);  // a line of `sweep --out`, or of a sweep's database

// An element of `findings` in results.json. That file has Maelstrom's keys, and no number.
void MigrateFinding(Json* finding);

}  // namespace gyre
