// StepMeter: measures the work inside one step of a node. It counts only what all runs of a seed have in common: the
// calls of the call digest, and virtual time. Polls, non-blocking reads, yields and clock reads all advance the clock,
// also if they make no ptrace stop. One thread: the tracer.
#pragma once

#include <bit>
#include <cstdint>

#include "sim/host/debug/inspect_node.h"
#include "sim/host/tracee/node_state.h"
#include "sim/nodes/node.h"

namespace gyre {

class StepMeter {
 public:
  explicit StepMeter(const NodeState& node)
      : calls_(node.digested_calls), spin_time_(node.clock.spin_time), start_(TimeWithoutWork(node)) {}

  StepWork Finish(NodeState& node) const {
    node.clock.spin_time += TimeWithoutWork(node) - start_;
    const bool needs_place = SampleNumber(node.digested_calls, node.clock.spin_time) > SampleNumber(calls_, spin_time_);
    const bool has_ended = node.death.has_value() || node.stuck.has_value();
    return {node.digested_calls - calls_, Duration(node.clock.spin_time - spin_time_),
            needs_place && !has_ended ? PlaceOfBusyThread(node) : ""};
  }

 private:
  // A counted computation is not a sign of a loop.
  static int64_t TimeWithoutWork(const NodeState& node) { return node.now() - node.clock.added_work; }

  // A unit takes some tenths of a CPU second. The distance between two samples doubles, up to eight units.
  static uint64_t SampleNumber(uint64_t calls, int64_t spin_time) {
    const uint64_t units = (calls >> 17) + static_cast<uint64_t>(spin_time / kSecond);
    return static_cast<uint64_t>(std::bit_width(units)) + units / 8;
  }

  const uint64_t calls_;
  const int64_t spin_time_;
  const int64_t start_;
};

}  // namespace gyre
