// ClockReads: varies the time between two clock reads of a test command. One thread: the tracer.
#pragma once

#include <array>
#include <map>

#include "sim/host/machine/machine_draws.h"
#include "sim/host/tracee/call.h"

namespace gyre {

class ClockReads {
 public:
  // Both are borrowed.
  ClockReads(NodeState* node, MachineDraws* draws) : node_(*node), draws_(*draws) {}

  // Called before the handler of each system call.
  void OnCall(const Call& call);

 private:
  void OnRead(Thread& thread, int clock);
  uint32_t CountReadOfUser(const Thread& thread, bool is_rare);
  bool IsWatched(bool is_rare) const;

  struct Counts {
    uint32_t loads = 0;                  // the other counts start over at each load of the user's code
    std::array<uint32_t, 2> reads = {};  // of frequent and of rare clocks
    uint32_t stack_walks = 0;
    std::map<std::pair<std::string, int64_t>, uint32_t> by_line = {};
  };

  NodeState& node_;
  MachineDraws& draws_;
  Counts counts_;
  int fast_reads_ = 0;
  std::map<std::pair<uint32_t, int>, SourceLine> last_reads_;  // by thread and clock; only for reports
};

}  // namespace gyre
