#include "sim/host/network/socket_ends.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <cstring>

#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

bool ReadAddress(const sockaddr_storage& name, ConnectionEnds* ends) {
  if (name.ss_family == AF_INET) {
    const auto& in = reinterpret_cast<const sockaddr_in&>(name);
    ends->address = ntohl(in.sin_addr.s_addr);
    ends->port = ntohs(in.sin_port);
    return true;
  }
  const auto& in = reinterpret_cast<const sockaddr_in6&>(name);
  if (name.ss_family != AF_INET6) return false;
  SixAddress six;
  std::memcpy(six.data(), &in.sin6_addr, six.size());
  uint32_t mapped = 0;
  std::memcpy(&mapped, in.sin6_addr.s6_addr + 12, sizeof mapped);
  ends->six = !IN6_IS_ADDR_V4MAPPED(&in.sin6_addr);
  ends->address = ends->six ? FromSix(six) : ntohl(mapped);
  ends->port = ntohs(in.sin6_port);
  return true;
}

bool ReadOwnPort(int socket, uint16_t* port) {
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  ConnectionEnds self;
  if (getsockname(socket, reinterpret_cast<sockaddr*>(&own), &size) != 0 || !ReadAddress(own, &self)) return false;
  *port = self.port;
  return true;
}

bool IsConnecting(int socket) {
  return SocketOption<tcp_info>(socket, IPPROTO_TCP, TCP_INFO).tcpi_state == TCP_SYN_SENT;
}

bool HasConnection(int socket, const ConnectionEnds& ends) {
  uint16_t own_port = 0;
  if (!ReadOwnPort(socket, &own_port) || own_port != ends.own_port) return false;
  ConnectionEnds found;
  return (ReadEnds(socket, nullptr, &found) || ReadConnectingEnds(socket, &found)) && found == ends;
}

}  // namespace

bool ReadEnds(int socket, const sockaddr_storage* peer, ConnectionEnds* ends) {
  sockaddr_storage other{};
  socklen_t size = sizeof other;
  if (peer == nullptr && getpeername(socket, reinterpret_cast<sockaddr*>(&other), &size) != 0) return false;
  return ReadOwnPort(socket, &ends->own_port) && ReadAddress(peer != nullptr ? *peer : other, ends);
}

// getpeername fails on such a socket. SO_PEERNAME does not, but takes no buffer that is larger than the address.
bool ReadConnectingEnds(int socket, ConnectionEnds* ends) {
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  return IsConnecting(socket) && getsockname(socket, reinterpret_cast<sockaddr*>(&peer), &size) == 0 &&
         getsockopt(socket, SOL_SOCKET, SO_PEERNAME, &peer, &size) == 0 && ReadEnds(socket, &peer, ends);
}

ScopedFd FindSocket(NodeState& node, const ConnectionEnds& ends) {
  const Process* last = nullptr;
  for (const auto& thread : node.threads) {
    if (thread->state == ThreadState::kDead || thread->process == last) continue;
    last = thread->process;
    for (const int descriptor : OpenDescriptors(last->pid)) {
      ScopedFd socket = BorrowDescriptor(*thread, descriptor);
      if (HasConnection(socket.get(), ends)) return socket;
    }
  }
  return ScopedFd();
}

}  // namespace gyre
