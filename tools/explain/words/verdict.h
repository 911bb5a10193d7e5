// Verdicts as people are told them. Pure functions, any thread.
#pragma once

#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// A valid verdict that rests on no answer is unknown, and an unknown one has a reason, as "error" among its details.
// Checkers leave that to whoever shows their verdict, as the reference implementation calls such histories valid.
Verdict Settled(Verdict verdict, const History& history, const CheckOptions& options);

}  // namespace gyre
