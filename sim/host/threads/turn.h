// A turn is the time for which one thread of a node runs while all others are stopped.
#pragma once

#include <cstdint>

#include "sim/host/tracee/deadlines.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// How a thread's turn ended.
enum class Turn : uint8_t {
  kHeld,
  kYielded,
  kPreempted,
  kLate,  // runnable, but in no queue until its pause ends
  kDied,
  kCutOff,  // still runnable, but the step is over
  kStuck,
};

// Whether the running thread is the only one that could run now.
inline bool IsAlone(const NodeState& node) {
  return node.run_queue.empty() && !node.probe_needed && NextDeadline(node) > node.now();
}

}  // namespace gyre
