// Ports that several sockets share (SO_REUSEPORT). The kernel chooses among them by a hash with a secret that it draws
// at random. gyre replaces that with a hash of the seed and the sender's port. One thread: the tracer.
#pragma once

#include "sim/host/tracee/call.h"

namespace gyre {

bool SharesPort(int socket);
// Call it when the socket begins to receive: after listen, or after the bind of a datagram socket. `socket` is gyre's
// copy of the call's first argument.
void JoinPortGroup(Call& call, int socket);
// Call it before a connection or a datagram may arrive, because gyre does not see sockets close.
void RefreshPortGroups(NodeState& node);
// Whether any send may reach a shared port.
bool SharesDatagramPort(const NodeState& node);

}  // namespace gyre
