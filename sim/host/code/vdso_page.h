// The page in which a program's patched vDSO reads and advances the node's clock.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Patches the new program's vDSO to read a clock page, or hides it: its entry in the auxiliary vector is at `entry`.
void PrepareVdso(NodeState& node, Thread& thread, uint64_t entry, uint64_t image);
// The gap that stands for address space randomization in a region of the process: 0 to `bound`, exclusive.
uint64_t AddressGap(const NodeState& node, const Process& process, std::string_view region, uint64_t bound);
// Before the thread runs: the node's clock goes on in the page that its program reads.
void ShowClock(NodeState& node, const Thread& thread);

}  // namespace gyre
