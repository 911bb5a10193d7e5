// Room that a node reserves in its files. Its volume is in memory, where fallocate(2) takes each page at once: for the
// empty logs of a database that would be a quarter of its start. So large ranges are only noted while the volume is far
// from full, and get their pages before the node could tell. One thread: the tracer.
//
// Left out: writes that do not stop (pwrite, mappings) are seen at the next step. More than a quarter of the volume of
// them within one step may take the room that was reserved.
#pragma once

#include <cstdint>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Whether the range of the file, a descriptor of ours, may go without its pages for now. If not, the others get
// theirs where that matters.
bool MayAllocateLater(NodeState& node, int file, uint64_t from, uint64_t to);
// The node believes that the range has its pages.
void AllocateLater(NodeState& node, int file, uint64_t from, uint64_t to);
// Gives all ranges their pages if the volume could be nearly full once so many bytes more are written.
void AllocateIfShort(NodeState& node, uint64_t coming);
void AllocateReserved(NodeState& node);

}  // namespace gyre
