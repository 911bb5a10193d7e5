// Prepares verdicts for printing. Pure functions, any thread.
#pragma once

#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// Calls Settle, and describes the verdict's doubt in the "error" field of its details.
Verdict Settled(Verdict verdict, const History& history, const CheckOptions& options);

}  // namespace gyre
