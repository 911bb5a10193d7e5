// Replaces the kernel's ids in a node's state after a restore: process ids, devices and inodes. One thread.
#pragma once

#include "sim/host/tracee/node_state.h"
#include "sim/host/tracee/renumbering.h"

namespace gyre::snapshot {

void RebindState(NodeState& node, const Renumbering& numbers);

}  // namespace gyre::snapshot
