// Verdicts as people are told them. Pure functions, any thread.
#pragma once

#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// The verdict after Settle, with its doubt in words as "error" among its details.
Verdict Settled(Verdict verdict, const History& history, const CheckOptions& options);

}  // namespace gyre
