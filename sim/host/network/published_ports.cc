#include "sim/host/network/published_ports.h"

#include <netinet/in.h>

#include <array>
#include <cstring>
#include <optional>

#include "sim/host/network/node_network.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/network/tap.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

// The port of an address on localhost, or 0. The unspecified address leads there too.
uint16_t LocalPort(const sockaddr_storage& address) {
  const auto is_local = [](uint32_t ip) { return ip == INADDR_ANY || ntohl(ip) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET; };
  if (address.ss_family == AF_INET) {
    const auto& in = reinterpret_cast<const sockaddr_in&>(address);
    return is_local(in.sin_addr.s_addr) ? ntohs(in.sin_port) : 0;
  }
  if (address.ss_family != AF_INET6) return 0;
  const auto& in = reinterpret_cast<const sockaddr_in6&>(address);
  const bool is_mapped = IN6_IS_ADDR_V4MAPPED(&in.sin6_addr) && is_local(in.sin6_addr.s6_addr32[3]);
  const bool is_own = IN6_IS_ADDR_LOOPBACK(&in.sin6_addr) || IN6_IS_ADDR_UNSPECIFIED(&in.sin6_addr);
  return is_mapped || is_own ? ntohs(in.sin6_port) : 0;
}

int ProtocolOf(int socket) {
  int protocol = 0;
  socklen_t size = sizeof protocol;
  getsockopt(socket, SOL_SOCKET, SO_PROTOCOL, &protocol, &size);
  return protocol;
}

const PortOfNode* Find(const NodeState& node, int protocol, uint16_t port) {
  if (!SeesPublishedPorts(node) || (protocol != IPPROTO_TCP && protocol != IPPROTO_UDP)) return nullptr;
  const auto& ports = protocol == IPPROTO_TCP ? node.config->published_tcp : node.config->published_udp;
  const auto found = ports.find(port);
  return found == ports.end() ? nullptr : &found->second;
}

// A container may have no IPv6 address. Like Docker's proxy, this connects to its IPv4 address in any case.
void SetTarget(int socket, const PortOfNode& target, sockaddr_storage* address) {
  const uint32_t ip = htonl(AddressOfNode(target.node));
  if (address->ss_family == AF_INET) {
    auto& in = reinterpret_cast<sockaddr_in&>(*address);
    in.sin_addr.s_addr = ip;
    in.sin_port = htons(target.port);
    return;
  }
  const int is_only_six = 0;
  setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &is_only_six, sizeof is_only_six);
  auto& in = reinterpret_cast<sockaddr_in6&>(*address);
  const std::array<uint32_t, 4> mapped = {0, 0, htonl(UINT16_MAX), ip};
  std::memcpy(&in.sin6_addr, mapped.data(), sizeof in.sin6_addr);
  in.sin6_port = htons(target.port);
}

// The loopback address of the same kind, with the port.
sockaddr_storage LoopbackLike(const sockaddr_storage& address, uint16_t port) {
  sockaddr_storage loopback{};
  loopback.ss_family = address.ss_family;
  auto& four = reinterpret_cast<sockaddr_in&>(loopback);
  in6_addr& six = reinterpret_cast<sockaddr_in6&>(loopback).sin6_addr;
  four.sin_port = htons(port);  // at the same offset in both families
  if (address.ss_family == AF_INET) {
    four.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return loopback;
  }
  six = reinterpret_cast<const sockaddr_in6&>(address).sin6_addr;
  six.s6_addr32[3] = htonl(IN6_IS_ADDR_V4MAPPED(&six) ? INADDR_LOOPBACK : 1);
  return loopback;
}

}  // namespace

bool SeesPublishedPorts(const NodeState& node) { return node.config->PublishesPortsTo(*node.spec); }

bool IsPublished(const NodeState& node, int socket, uint16_t port) {
  return SeesPublishedPorts(node) && Find(node, ProtocolOf(socket), port) != nullptr;
}

bool MayBePublished(const NodeState& node, const sockaddr_storage& address) {
  const uint16_t port = LocalPort(address);
  return Find(node, IPPROTO_TCP, port) != nullptr || Find(node, IPPROTO_UDP, port) != nullptr;
}

bool ReachPublished(NodeState& node, int socket, sockaddr_storage* address) {
  const int protocol = ProtocolOf(socket);
  const uint16_t port = LocalPort(*address);
  const PortOfNode* const target = Find(node, protocol, port);
  if (target == nullptr || node.network == nullptr) return false;
  if (protocol == IPPROTO_TCP) {
    node.network->published_peers[CookieOf(socket)] = *address;
    SetTarget(socket, *target, address);
    return true;
  }
  UdpRelay& relay = node.network->relay;
  if (!relay.Has(port)) relay.Add(port, *target, OpenUdpSocket(node.stub));
  return false;
}

std::optional<PublishedEnds> FindPublishedEnds(const NodeState& node, int socket) {
  if (node.network == nullptr) return std::nullopt;
  const auto named = node.network->published_peers.find(CookieOf(socket));
  ConnectionEnds ends;
  if (named == node.network->published_peers.end() || !ReadEnds(socket, nullptr, &ends)) return std::nullopt;
  const uint16_t port = LocalPort(named->second);
  const PortOfNode* const target = Find(node, IPPROTO_TCP, port);
  // After a refusal the socket may have connected elsewhere. The port of a stopped container is no longer published.
  if (target != nullptr && (ends.address != AddressOfNode(target->node) || ends.port != target->port)) {
    return std::nullopt;
  }
  return PublishedEnds{LoopbackLike(named->second, ends.own_port), LoopbackLike(named->second, port)};
}

}  // namespace gyre
