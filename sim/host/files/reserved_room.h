// Defers a node's fallocate(2) calls. Its volume is in memory, where fallocate allocates every page immediately. For a
// database's empty logs, that would take a quarter of its startup time. So while the volume is far from full, large
// ranges are only recorded. They get their pages before the node could observe the difference. One thread: the tracer.
//
// Limitation: writes without a ptrace stop (pwrite, mappings) are seen only at the next step. If they fill more than a
// quarter of the volume in one step, they may use the reserved space.
#pragma once

#include <cstdint>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Whether allocating this range can be deferred. If not, allocates the other deferred ranges as needed. `file` is a
// file descriptor in gyre's process.
bool MayAllocateLater(NodeState& node, int file, uint64_t from, uint64_t to);
// Records the range as deferred. To the node, the range appears allocated.
void AllocateLater(NodeState& node, int file, uint64_t from, uint64_t to);
// Allocates all deferred ranges if the volume could be nearly full after `coming` more bytes are written.
void AllocateIfShort(NodeState& node, uint64_t coming);
void AllocateReserved(NodeState& node);

}  // namespace gyre
