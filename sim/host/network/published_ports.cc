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

// The IPv4 address in host order, also if it is mapped into IPv6. The loopback and unspecified addresses of IPv6 give
// those of IPv4.
std::optional<uint32_t> Ipv4Of(const sockaddr_storage& address) {
  if (address.ss_family == AF_INET) return ntohl(reinterpret_cast<const sockaddr_in&>(address).sin_addr.s_addr);
  if (address.ss_family != AF_INET6) return std::nullopt;
  const in6_addr& six = reinterpret_cast<const sockaddr_in6&>(address).sin6_addr;
  if (IN6_IS_ADDR_LOOPBACK(&six)) return INADDR_LOOPBACK;
  if (IN6_IS_ADDR_V4MAPPED(&six) || IN6_IS_ADDR_UNSPECIFIED(&six)) return ntohl(six.s6_addr32[3]);
  return std::nullopt;
}

bool IsOfEngine(const NodeState& node) {
  return node.spec->container.has_value() && node.spec->container->is_of_engine;
}

// The port of an address at which the node finds published ports, or 0. The unspecified address leads to localhost.
uint16_t HostPort(const NodeState& node, const sockaddr_storage& address) {
  const std::optional<uint32_t> ip = Ipv4Of(address);
  if (!ip.has_value()) return 0;
  const bool is_host = IsOfEngine(node) ? *ip == AddressOfNode(0)
                                        : *ip == AddressOfNode(node.index) || *ip == INADDR_ANY ||
                                              *ip >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
  return is_host ? ntohs(reinterpret_cast<const sockaddr_in&>(address).sin_port) : 0;  // both families have it there
}

int ProtocolOf(int socket) { return SocketOption(socket, SOL_SOCKET, SO_PROTOCOL); }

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

// The node's own address of the same kind, with the port.
sockaddr_storage OwnAddressLike(const NodeState& node, const sockaddr_storage& address, uint16_t port) {
  const uint32_t ip = Ipv4Of(address) == AddressOfNode(node.index) ? AddressOfNode(node.index) : INADDR_LOOPBACK;
  sockaddr_storage own{};
  own.ss_family = address.ss_family;
  auto& four = reinterpret_cast<sockaddr_in&>(own);
  in6_addr& six = reinterpret_cast<sockaddr_in6&>(own).sin6_addr;
  four.sin_port = htons(port);  // at the same offset in both families
  if (address.ss_family == AF_INET) {
    four.sin_addr.s_addr = htonl(ip);
    return own;
  }
  six = reinterpret_cast<const sockaddr_in6&>(address).sin6_addr;
  six.s6_addr32[3] = htonl(IN6_IS_ADDR_V4MAPPED(&six) ? ip : 1);
  return own;
}

}  // namespace

bool SeesPublishedPorts(const NodeState& node) { return IsOfEngine(node) || node.config->PublishesPortsTo(*node.spec); }

bool IsPublished(const NodeState& node, int socket, uint16_t port) {
  return SeesPublishedPorts(node) && !IsOfEngine(node) && Find(node, ProtocolOf(socket), port) != nullptr;
}

bool MayBePublished(const NodeState& node, const sockaddr_storage& address) {
  const uint16_t port = HostPort(node, address);
  return Find(node, IPPROTO_TCP, port) != nullptr || Find(node, IPPROTO_UDP, port) != nullptr;
}

bool ReachPublished(NodeState& node, int socket, sockaddr_storage* address) {
  const int protocol = ProtocolOf(socket);
  const uint16_t port = HostPort(node, *address);
  const PortOfNode* const target = Find(node, protocol, port);
  if (target == nullptr || node.network == nullptr) return false;
  if (protocol == IPPROTO_TCP) {
    if (!IsOfEngine(node)) node.network->published_peers[CookieOf(socket)] = *address;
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
  const uint16_t port = HostPort(node, named->second);
  const PortOfNode* const target = Find(node, IPPROTO_TCP, port);
  // After a refusal the socket may have connected elsewhere. The port of a stopped container is no longer published.
  if (target != nullptr && (ends.address != AddressOfNode(target->node) || ends.port != target->port)) {
    return std::nullopt;
  }
  return PublishedEnds{OwnAddressLike(node, named->second, ends.own_port), OwnAddressLike(node, named->second, port)};
}

}  // namespace gyre
