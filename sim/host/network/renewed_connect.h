// A program's connect, made once more for it when the answer is there.
#pragma once

#include "sim/host/network/node_network.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Disconnects the program's socket that has just got this connection, and connects it again. The program cannot
// tell. Does nothing if there is no such socket.
void ConnectAnew(NodeState& node, const ConnectionEnds& ends);

}  // namespace gyre
