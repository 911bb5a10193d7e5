// Moves one fault earlier and later, to find the events between which it must begin. One thread.
#pragma once

#include <optional>
#include <vector>

#include "tools/search/failure_gate.h"
#include "tools/search/trials.h"

namespace gyre {

// The run has the failure just inside each bound, and not just outside. A bound is missing if the run still failed at
// that end of the main phase.
struct WindowBounds {
  std::optional<Duration> after;
  std::optional<Duration> before;
};

// `fault` is an index into config.faults. `events` are ascending times of the main phase, and the bounds are among
// them. Returns nullopt if time runs out.
std::optional<WindowBounds> FindFaultWindow(const RunConfig& config, size_t fault, std::vector<Duration> events,
                                            const FailureGate& failure, Trials* trials);

}  // namespace gyre
