// The kinds of trial. Each function adds the tasks of the stage's current plan. One thread.
#pragma once

#include "workloads/serial/stage.h"

namespace gyre {

// Runs `a` and `b` in both orders, and then overlaps them: it holds one operation's message to a dependency while the
// other operation runs, or sends both at once with thread pauses.
void StartRaceTrial(TrialStage* stage);

// Part of a race trial, after its serial runs. Tests once for each kind of operation whether `a` races with a worker.
void TestBackgroundWork(TrialStage* stage);

// Runs the prefix with and without `a`, and then interrupts `a` at several points.
void StartFaultTrial(TrialStage* stage);

// The name of a fault in Coverage::outages.
inline std::string NameOf(const TrialFault& fault) { return fault.node + " " + fault.kind; }

}  // namespace gyre
