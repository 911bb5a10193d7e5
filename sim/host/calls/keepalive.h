// How long a socket's connection to another node may be silent, by the options that its program has set: SO_KEEPALIVE,
// TCP_KEEPIDLE and its kin, TCP_SYNCNT, TCP_USER_TIMEOUT. The kernel would count by its own clock, so the node's
// network does it (node_network.h). One thread: the tracer.
#pragma once

#include <sys/socket.h>

#include "sim/host/network/node_network.h"
#include "sim/host/tracee/call.h"

namespace gyre {

// Tells the node's network what the socket's options say. To be called when they change, with nullptr, and when the
// socket is about to connect to `peer`.
void NoteKeepalive(NodeState& node, int socket, const sockaddr_storage* peer);

// The options that the socket has set; null if it has none.
const SocketTimers* FindTimers(const NodeState& node, int socket);
// To be changed, and noted then. REQUIRES: node.network.
SocketTimers& TimersOf(NodeState& node, int socket);
// The timers of a socket that has set none, with the sysctls of the node's container.
SocketTimers DefaultTimers(const NodeState& node);

// An accept that does not wait. The new connection takes the options over from its listener.
Outcome AcceptWithOptions(Call& call, int listener);

}  // namespace gyre
