// The faults of a finished run as spans of time, with the nodes that they really affected. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "sim/faults/nemesis.h"
#include "sim/history/op.h"
#include "tools/trace/trace.h"

namespace gyre {

struct FaultSpan {
  Instant from;
  Instant to;
  std::string name;  // of its nemesis
  Fault fault;       // its beginning, as applied
};

// A fault that is aimed at leaders lists all candidates in the plan. Returns it with the nodes that led at `time`.
Fault AsApplied(Fault fault, Instant time, const History& history);

// Without a trace, times count from the start of the main phase, and a fault that does not end lasts forever. Faults
// that found no leader are left out.
std::vector<FaultSpan> FaultSpansOf(const std::vector<Fault>& plan, const History& history, const Trace* trace);

}  // namespace gyre
