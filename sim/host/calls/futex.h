// Futexes, for the death of threads and for wakes without a stop.
#pragma once

#include <optional>

#include "sim/host/tracee/node_state.h"

namespace gyre {

int WakeFutex(NodeState& node, const FutexKey& key, int count, uint32_t bitset);
// Nothing if it waits at several.
std::optional<FutexKey> OnlyKeyOf(const FutexWait& wait);
FutexKey KeyIn(const Mapping& mapping, uint64_t address);  // of memory that processes share
// Collects the futexes that the thread's death will wake, while its memory is there; and wakes one waiter of each.
void CollectExitFutexes(NodeState& node, Thread& thread);
void WakeExitFutexes(NodeState& node, Thread& thread);
// Collects those of all threads of a process, which is about to be killed, and of those that die with it.
void CollectExitFutexesOf(NodeState& node, const Process& process);

}  // namespace gyre
