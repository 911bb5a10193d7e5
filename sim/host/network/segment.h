// IP packets as a tap device carries them, and the TCP segments in some of them. Both versions of IP name a node by its
// address in the first (node_addresses.h). Values only; any thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace gyre {

// Numbers are in host order.
struct Segment {
  uint32_t src = 0;
  uint32_t dest = 0;
  uint16_t src_port = 0;
  uint16_t dest_port = 0;
  uint32_t number = 0;           // of its first byte
  uint32_t acknowledged = 0;
  bool syn = false;
  bool ack = false;
  bool fin = false;
  bool reset = false;
  uint32_t window = 0;           // as the header has it
  uint16_t largest = 0;          // of a syn: the most bytes that a segment may carry
  uint8_t window_scale = 0;      // of a syn
  bool six = false;              // of IPv6
  std::string_view data;
};

// The IP packet in a frame; empty if it holds something else.
std::string_view PacketIn(std::string_view frame);
// False for what is no whole TCP segment. `data` points into the packet.
bool ParseSegment(std::string_view packet, Segment* segment);
// What is to be written to the tap device of the node with that address, for a segment or for a whole packet.
std::string FrameOf(const Segment& segment);
std::string FrameOf(std::string_view packet, uint32_t address);

// The hardware address of a node's interface.
std::array<uint8_t, 6> MacOf(uint32_t address);

// Protocol and addresses of a packet that is no TCP.
struct Datagram {
  uint8_t protocol = 0;  // IPPROTO_UDP, IPPROTO_ICMP, IPPROTO_ICMPV6, ...
  uint32_t src = 0;
  uint32_t dest = 0;
  uint16_t src_port = 0;  // of UDP
  uint16_t dest_port = 0;
  bool of_kernel = false;  // of ICMPv6: about groups and neighbours, which the kernel sends by its own clock
};
bool ParseDatagram(std::string_view packet, Datagram* datagram);
// The IPv4 packet of a UDP datagram, as Settled returns it.
std::string UdpPacket(const Datagram& datagram, std::string_view payload);
// The data of a UDP packet of either version.
std::string_view UdpPayload(std::string_view packet);
// The packet without what the kernel drew (its identification), and with what it left to the device (the checksum of
// UDP) as FrameOf expects it.
std::string Settled(std::string_view packet);

}  // namespace gyre
