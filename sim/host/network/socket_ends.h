// Which connection a socket of a node has, and which socket has a connection. One thread: the tracer.
#pragma once

#include <sys/socket.h>

#include "sim/host/network/node_network.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// As getsockopt(2). Zero on an error.
template <typename T = int>
T SocketOption(int socket, int level, int name) {
  T value = {};
  socklen_t size = sizeof value;
  getsockopt(socket, level, name, &value, &size);
  return value;
}

// A count of the kernel's, by which no two sockets are the same.
inline uint64_t CookieOf(int socket) { return SocketOption<uint64_t>(socket, SOL_SOCKET, SO_COOKIE); }

// The ends of the socket's connection, or of one to `peer` that is about to begin (null: the one there is). False if
// there is none.
bool ReadEnds(int socket, const sockaddr_storage* peer, ConnectionEnds* ends);

// The ends of the connection that the socket is making. False if it is not waiting for an answer.
bool ReadConnectingEnds(int socket, ConnectionEnds* ends);

// The socket in our hands, of a connection that there is or that is being made; invalid if no process of the node has
// it.
ScopedFd FindSocket(NodeState& node, const ConnectionEnds& ends);

}  // namespace gyre
