// Published ports: a program on the host reaches a container's port on localhost (`ports:` in a compose file). Its TCP
// connection is made to the container itself, so faults and the journal apply as for any other. Datagrams pass a relay
// (udp_relay.h). The containers of a Docker engine reach published TCP ports at the gateway's address. Other
// containers have no published ports. One thread: the tracer.
#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <optional>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Whether the node has any published ports on its localhost, or on its gateway.
bool SeesPublishedPorts(const NodeState& node);

// Whether a container has this port of the node's localhost, for the protocol of the socket.
bool IsPublished(const NodeState& node, int socket, uint16_t port);

// Whether the address is the host's, and has a port that is published for either protocol.
bool MayBePublished(const NodeState& node, const sockaddr_storage& address);

// To be called before the socket connects or sends to the address. True for a published TCP port: `address` is then
// that of the container. For a published UDP port it opens the relay.
bool ReachPublished(NodeState& node, int socket, sockaddr_storage* address);

// The addresses that the program sees for a socket that is connected to a published port.
struct PublishedEnds {
  sockaddr_storage own;
  sockaddr_storage peer;
};
std::optional<PublishedEnds> FindPublishedEnds(const NodeState& node, int socket);

}  // namespace gyre
