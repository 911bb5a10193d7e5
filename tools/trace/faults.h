// The faults of a finished run as spans of time, with the nodes that they really affected. Pure functions.
#pragma once

#include <optional>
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

// Whether the fault names the node. A partition names the nodes on both sides.
bool Targets(const FaultSpan& span, const std::string& node);

struct DeathByFault {
  int64_t time = 0;  // ns
  uint32_t node = 0;
  size_t fault = 0;  // its index
};
// The deaths that faults caused, in order.
std::vector<DeathByFault> DeathsOf(const std::vector<FaultSpan>& faults, const Trace& trace);

// The index of the fault that dropped the message, or that had killed its receiver.
std::optional<size_t> FaultThatDropped(const TraceMessage& message, const std::vector<FaultSpan>& faults,
                                       const Trace& trace);

}  // namespace gyre
