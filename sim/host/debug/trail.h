// Trail: records the last instructions of a thread before a position, for reverse steps. One thread: the tracer.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/debug/execution.h"
#include "sim/host/debug/requests.h"

namespace gyre::debug {

class Trail {
 public:
  // The arguments are as in Request.
  Trail(StackCopy stack, bool enters_call) : stack_(std::move(stack)), enters_call_(enters_call) {}

  // Both are called only while the traced thread runs.
  void AddNeeds(Needs* needs) const;
  // `stop` lacks its position, which is `here`.
  void OnBoundary(const Boundary& boundary, const Position& here, Stop stop);
  // The last recorded instruction has hit a watchpoint.
  void NoteWatched(const WatchedRange& range);

  // Sets `earlier` and `retry`. `last` are the thread's registers at the target.
  void Finish(const Registers& last, Reply* reply);

 private:
  struct Entry {
    Position ToPosition() const;

    std::shared_ptr<const Position> base;  // shared by consecutive steps
    uint64_t steps = 0;
    std::vector<uint64_t> general_registers;
    Stop stop;
  };

  bool LeadsToTarget(uint64_t stack_pointer, uint64_t return_address) const;

  const StackCopy stack_;
  bool enters_call_;
  std::vector<Entry> entries_;
  std::shared_ptr<const Position> base_;
  uint64_t steps_ = 0;                      // since `base_`
  std::optional<uint64_t> return_address_;  // while a call is skipped
  Position retry_;
  bool retry_enters_call_ = false;
};

}  // namespace gyre::debug
