// Parents and children among the processes of a node.
#pragma once

#include "sim/host/tracee/node_state.h"

namespace gyre {

// What the end of a process, or of one of its threads, means to its children: a signal, if they have asked for one; and
// who waits for them now.
void LeaveChildren(NodeState& node, const Process& process);
void LeaveChildrenOf(NodeState& node, const Thread& thread);
// Stops and continues, as the node sees them: its threads get no turn meanwhile.
void StopProcess(NodeState& node, Process& process, int signal);
void ContinueProcess(NodeState& node, Process& process);
// The same, but the parent is not told.
void ResumeThreads(NodeState& node, Process& process);

}  // namespace gyre
