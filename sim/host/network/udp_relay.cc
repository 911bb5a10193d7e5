#include "sim/host/network/udp_relay.h"

#include <netinet/in.h>

#include <string_view>
#include <utility>

#include "sim/host/network/packet_barrier.h"
#include "sim/host/network/segment.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

constexpr size_t kMaxPayload = 65'507;  // bytes, in IPv4

// The port of a sender on localhost, or 0 for another node's.
uint16_t LocalSender(const sockaddr_storage& from) {
  const auto& four = reinterpret_cast<const sockaddr_in&>(from);
  const auto& six = reinterpret_cast<const sockaddr_in6&>(from);
  if (from.ss_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK(&six.sin6_addr)) return ntohs(six.sin6_port);
  if (from.ss_family == AF_INET6 && !IN6_IS_ADDR_V4MAPPED(&six.sin6_addr)) return 0;
  const uint32_t ip = ntohl(from.ss_family == AF_INET6 ? six.sin6_addr.s6_addr32[3] : four.sin_addr.s_addr);
  return ip >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET ? ntohs(four.sin_port) : 0;
}

}  // namespace

void UdpRelay::Add(uint16_t published, PortOfNode target, ScopedFd socket) {
  // Both families have the port at the same offset, and zeros for any address.
  sockaddr_storage any{};
  socklen_t size = sizeof any;
  auto* const name = reinterpret_cast<sockaddr*>(&any);
  if (getsockname(socket.get(), name, &size) != 0) return;
  reinterpret_cast<sockaddr_in&>(any).sin_port = htons(published);
  if (bind(socket.get(), name, size) == 0) ports_.emplace(published, Port{target, std::move(socket)});
}

std::vector<std::string> UdpRelay::Collect(uint32_t own) {
  std::vector<std::string> packets;
  if (ports_.empty()) return packets;
  static thread_local std::string payload(kMaxPayload, '\0');
  for (const auto& [published, port] : ports_) {
    for (;;) {
      Flow flow{.socket = port.socket.get()};
      socklen_t length = sizeof flow.program;
      const ssize_t size = recvfrom(flow.socket, payload.data(), payload.size(), MSG_TRUNC,
                                    reinterpret_cast<sockaddr*>(&flow.program), &length);
      if (size < 0) break;
      const uint16_t sender = LocalSender(flow.program);
      if (sender == 0 || static_cast<size_t>(size) > kMaxPayload) continue;
      flows_[{port.target.node, port.target.port, sender}] = flow;
      const Datagram ends{IPPROTO_UDP, own, AddressOfNode(port.target.node), sender, port.target.port};
      packets.push_back(UdpPacket(ends, std::string_view(payload).substr(0, static_cast<size_t>(size))));
    }
  }
  return packets;
}

bool UdpRelay::Deliver(const Packet& packet) {
  const auto found = flows_.find({packet.src, packet.src_port, packet.dest_port});
  if (found == flows_.end()) return false;
  const Flow& flow = found->second;
  const std::string_view payload = UdpPayload(packet.bytes);
  sendto(flow.socket, payload.data(), payload.size(), 0, reinterpret_cast<const sockaddr*>(&flow.program),
         sizeof flow.program);
  if (KernelDefersPackets()) AwaitPackets();
  return true;
}

}  // namespace gyre
