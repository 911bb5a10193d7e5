// Reads of the processor's counter (RDTSC and RDTSCP, CNTVCT_EL0) as faults, by prctl(2), PR_SET_TSC: for code that
// comes into executable memory without a call, where they cannot be replaced (jit_code.h). Only programs that have such
// memory get it. One thread: the tracer.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/host/arch/instructions.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Whether they fault for who asks for it: the processor or what it is simulated by decides, and on arm64 the kernel.
// Tried once.
bool CounterCanFault();

// From now on they fault in each thread of the process and in those that these make. One that is stopped before no call
// makes none for us: Process::counter_missed says that one was left out.
void TrapCounter(NodeState& node, Process& process);

// Gives the tracer the setting of the thread that it runs, for the object's life. The kernel writes a control register
// at each switch between threads that differ in it, which in a virtual machine doubles the cost of a stop. If the
// tracer reads the counter meanwhile, the fault takes the setting back and the read is repeated.
class SharedCounterFaults {
 public:
  SharedCounterFaults() = default;
  ~SharedCounterFaults() { Set(false); }
  SharedCounterFaults(const SharedCounterFaults&) = delete;
  SharedCounterFaults& operator=(const SharedCounterFaults&) = delete;

  void Follow(const Thread& thread) { Set(thread.counter_faults); }

 private:
  static void Set(bool faults);
};

// The one that is at the address, if any.
std::optional<TrapSite> CounterAt(const Process& process, uint64_t address);

}  // namespace gyre
