// DisplacedSteps: resumes a thread at a breakpoint that stays in place, without a second ptrace stop. The thread runs a
// copy of the instruction and jumps back, as with gdb's displaced stepping. An object belongs to one address space, and
// a copy describes the memory of a forked child. One thread: the tracer.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/host/arch/breakpoint.h"
#include "sim/host/pauses/breakpoints.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

class DisplacedSteps {
 public:
  // Maps the pages for the copies, at the first call.
  // REQUIRES: the thread is in a seccomp stop, with its registers read.
  void Prepare(Thread& thread);
  // Points thread.regs at a copy of the breakpoint's instruction. Returns false if the thread must be single-stepped.
  bool Begin(Thread& thread, const Breakpoint& breakpoint);
  // Call it at each stop. If the thread is still in the copy, as after a fault, moves it to the program's own code.
  // REQUIRES: thread.regs are current.
  void End(Thread& thread);
  // Call it when code may have changed.
  void Forget() { slots_.assign(slots_.size(), {}); }

 private:
  struct Slot {
    uint64_t address = 0;  // of the instruction
    std::optional<DisplacedCode> code;
  };
  uint64_t AddressOf(size_t slot) const;

  bool is_prepared_ = false;
  std::vector<uint64_t> pages_;
  std::vector<Slot> slots_;  // a direct-mapped cache, page by page
};

}  // namespace gyre
