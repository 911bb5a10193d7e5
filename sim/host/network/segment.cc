#include "sim/host/network/segment.h"

#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include <cstring>

#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

// struct virtio_net_hdr, whose header is no C++.
struct DeviceHeader {
  uint8_t flags = 0;
  uint8_t segmentation = 0;
  uint16_t header_size = 0;
  uint16_t segment_size = 0;
  uint16_t checksum_start = 0;
  uint16_t checksum_offset = 0;
};
constexpr uint8_t kNeedsChecksum = 1;

// The device puts these in front of each packet: what is left to be done with its checksum, and the Ethernet header.
constexpr size_t kFront = sizeof(DeviceHeader) + sizeof(ether_header);
constexpr uint8_t kLargestOption = 2, kScaleOption = 3;
// Where the segment's options are, behind the fixed header.
constexpr size_t kOptionBytes = 8;

uint32_t SumOf(const void* bytes, size_t size, uint32_t sum = 0) {
  const auto* at = static_cast<const uint8_t*>(bytes);
  for (size_t i = 0; i + 1 < size; i += 2) sum += static_cast<uint32_t>(at[i]) << 8 | at[i + 1];
  if (size % 2 != 0) sum += static_cast<uint32_t>(at[size - 1]) << 8;
  return sum;
}

uint16_t Folded(uint32_t sum) {
  while (sum >> 16 != 0) sum = (sum >> 16) + (sum & 0xffff);
  return static_cast<uint16_t>(sum);
}

// What the headers of both versions say.
struct IpHeader {
  bool six = false;
  uint8_t protocol = 0;
  uint32_t src = 0;
  uint32_t dest = 0;
  size_t size = 0;   // of the header
  size_t whole = 0;  // of the packet
};

bool ParseSix(std::string_view packet, IpHeader* header) {
  ip6_hdr ip;
  if (packet.size() < sizeof ip) return false;
  std::memcpy(&ip, packet.data(), sizeof ip);
  SixAddress src, dest;
  std::memcpy(src.data(), &ip.ip6_src, src.size());
  std::memcpy(dest.data(), &ip.ip6_dst, dest.size());
  *header = {true, ip.ip6_nxt, FromSix(src), FromSix(dest), sizeof ip, sizeof ip + ntohs(ip.ip6_plen)};
  return packet.size() >= header->whole;
}

bool ParseIp(std::string_view packet, IpHeader* header) {
  iphdr ip;
  if (packet.size() < sizeof ip) return false;
  std::memcpy(&ip, packet.data(), sizeof ip);
  if (ip.version == 6) return ParseSix(packet, header);
  *header = {false, ip.protocol, ntohl(ip.saddr), ntohl(ip.daddr), ip.ihl * 4u, ntohs(ip.tot_len)};
  return ip.version == 4 && header->size >= sizeof ip && header->whole >= header->size &&
         packet.size() >= header->whole;
}

void ReadOptions(std::string_view options, Segment* segment) {
  for (size_t at = 0; at < options.size();) {
    const auto kind = static_cast<uint8_t>(options[at]);
    if (kind == 0) return;
    if (kind == 1) {
      ++at;
      continue;
    }
    const size_t size = at + 1 < options.size() ? static_cast<uint8_t>(options[at + 1]) : 0;
    if (size < 2 || at + size > options.size()) return;
    if (kind == kLargestOption && size == 4) {
      segment->largest = static_cast<uint16_t>(static_cast<uint8_t>(options[at + 2]) << 8 |
                                               static_cast<uint8_t>(options[at + 3]));
    }
    if (kind == kScaleOption && size == 3) segment->window_scale = static_cast<uint8_t>(options[at + 2]);
    at += size;
  }
}

// `checksum`: where it is in what follows the IP header, for the kernel to complete; 0: nowhere.
std::string FrontOf(uint32_t address, bool six, size_t ip_header, uint16_t checksum) {
  std::string front(kFront, '\0');
  ether_header ethernet{};
  const std::array<uint8_t, 6> mac = MacOf(address);
  std::memcpy(ethernet.ether_dhost, mac.data(), mac.size());
  ethernet.ether_type = htons(six ? ETHERTYPE_IPV6 : ETHERTYPE_IP);
  std::memcpy(front.data() + sizeof(DeviceHeader), &ethernet, sizeof ethernet);
  DeviceHeader device;
  if (checksum != 0) {
    device.flags = kNeedsChecksum;
    device.checksum_start = static_cast<uint16_t>(sizeof(ether_header) + ip_header);
    device.checksum_offset = checksum;
  }
  std::memcpy(front.data(), &device, sizeof device);
  return front;
}

// The header of a segment of `size` bytes; `sum` gets that of the pseudo header, which TCP's checksum covers.
std::string HeaderOf(const Segment& segment, size_t size, uint16_t* sum) {
  std::string header;
  const auto length = static_cast<uint32_t>(size);
  if (segment.six) {
    ip6_hdr ip{};
    ip.ip6_vfc = 6 << 4;
    ip.ip6_plen = htons(static_cast<uint16_t>(size));
    ip.ip6_nxt = IPPROTO_TCP;
    ip.ip6_hlim = 64;
    std::memcpy(&ip.ip6_src, SixOf(segment.src).data(), sizeof ip.ip6_src);
    std::memcpy(&ip.ip6_dst, SixOf(segment.dest).data(), sizeof ip.ip6_dst);
    *sum = Folded(SumOf(&ip.ip6_src, 2 * sizeof ip.ip6_src, length + IPPROTO_TCP));
    header.assign(reinterpret_cast<const char*>(&ip), sizeof ip);
    return header;
  }
  iphdr ip{};
  ip.version = 4;
  ip.ihl = 5;
  ip.ttl = 64;
  ip.protocol = IPPROTO_TCP;
  ip.tot_len = htons(static_cast<uint16_t>(sizeof ip + size));
  ip.saddr = htonl(segment.src);
  ip.daddr = htonl(segment.dest);
  ip.check = htons(static_cast<uint16_t>(~Folded(SumOf(&ip, sizeof ip))));
  *sum = Folded(SumOf(&ip.saddr, 2 * sizeof ip.saddr, length + IPPROTO_TCP));
  header.assign(reinterpret_cast<const char*>(&ip), sizeof ip);
  return header;
}

}  // namespace

std::string_view PacketIn(std::string_view frame) {
  if (frame.size() < kFront) return {};
  ether_header ethernet;
  std::memcpy(&ethernet, frame.data() + sizeof(DeviceHeader), sizeof ethernet);
  const uint16_t type = ntohs(ethernet.ether_type);
  return type == ETHERTYPE_IP || type == ETHERTYPE_IPV6 ? frame.substr(kFront) : std::string_view();
}

bool ParseSegment(std::string_view packet, Segment* segment) {
  IpHeader ip;
  if (!ParseIp(packet, &ip) || ip.protocol != IPPROTO_TCP) return false;
  const size_t start = ip.size;
  packet = packet.substr(0, ip.whole);
  tcphdr tcp;
  if (packet.size() < start + sizeof tcp) return false;
  std::memcpy(&tcp, packet.data() + start, sizeof tcp);
  const size_t data = start + tcp.doff * 4u;
  if (tcp.doff * 4u < sizeof tcp || data > packet.size()) return false;
  *segment = Segment();
  segment->six = ip.six;
  segment->src = ip.src;
  segment->dest = ip.dest;
  segment->src_port = ntohs(tcp.source);
  segment->dest_port = ntohs(tcp.dest);
  segment->number = ntohl(tcp.seq);
  segment->acknowledged = ntohl(tcp.ack_seq);
  segment->syn = tcp.syn;
  segment->ack = tcp.ack;
  segment->fin = tcp.fin;
  segment->reset = tcp.rst;
  segment->window = ntohs(tcp.window);
  if (tcp.syn) ReadOptions(packet.substr(start + sizeof tcp, data - start - sizeof tcp), segment);
  segment->data = packet.substr(data);
  return true;
}

std::string FrameOf(const Segment& segment) {
  const size_t options = segment.syn ? kOptionBytes : 0;
  const size_t tcp_size = sizeof(tcphdr) + options + segment.data.size();
  uint16_t sum = 0;
  const std::string ip = HeaderOf(segment, tcp_size, &sum);
  tcphdr tcp{};
  tcp.source = htons(segment.src_port);
  tcp.dest = htons(segment.dest_port);
  tcp.seq = htonl(segment.number);
  tcp.ack_seq = htonl(segment.acknowledged);
  tcp.doff = static_cast<uint8_t>((sizeof tcp + options) / 4) & 15;
  tcp.syn = segment.syn;
  tcp.ack = segment.ack;
  tcp.fin = segment.fin;
  tcp.rst = segment.reset;
  tcp.psh = !segment.data.empty();
  tcp.window = htons(static_cast<uint16_t>(segment.window));
  // The kernel adds the rest, or rather knows that it need not.
  tcp.check = htons(sum);
  std::string frame = FrontOf(segment.dest, segment.six, ip.size(), offsetof(tcphdr, check));
  frame.append(ip).append(reinterpret_cast<const char*>(&tcp), sizeof tcp);
  if (segment.syn) {
    const uint8_t bytes[kOptionBytes] = {kLargestOption, 4, static_cast<uint8_t>(segment.largest >> 8),
                                         static_cast<uint8_t>(segment.largest),
                                         kScaleOption, 3, segment.window_scale, 0};
    frame.append(reinterpret_cast<const char*>(bytes), sizeof bytes);
  }
  return frame.append(segment.data);
}

std::string FrameOf(std::string_view packet, uint32_t address) {
  IpHeader ip;
  const bool six = ParseIp(packet, &ip) && ip.six;
  // IPv6 knows no datagrams without a checksum.
  const uint16_t checksum = six && ip.protocol == IPPROTO_UDP ? offsetof(udphdr, check) : 0;
  return FrontOf(address, six, ip.size, checksum).append(packet);
}

std::array<uint8_t, 6> MacOf(uint32_t address) {
  return {2, 0, 10, 0, static_cast<uint8_t>(address >> 8), static_cast<uint8_t>(address)};
}

bool ParseDatagram(std::string_view packet, Datagram* datagram) {
  IpHeader ip;
  if (!ParseIp(packet, &ip) || ip.protocol == IPPROTO_TCP) return false;
  *datagram = {ip.protocol, ip.src, ip.dest, 0, 0, false};
  udphdr udp;
  if (ip.protocol == IPPROTO_UDP && packet.size() >= ip.size + sizeof udp) {
    std::memcpy(&udp, packet.data() + ip.size, sizeof udp);
    datagram->src_port = ntohs(udp.source);
    datagram->dest_port = ntohs(udp.dest);
  }
  datagram->of_kernel = ip.protocol == IPPROTO_ICMPV6 && packet.size() > ip.size &&
                        static_cast<uint8_t>(packet[ip.size]) > ICMP6_ECHO_REPLY;
  return true;
}

std::string UdpPacket(const Datagram& datagram, std::string_view payload) {
  udphdr udp{};
  udp.source = htons(datagram.src_port);
  udp.dest = htons(datagram.dest_port);
  udp.len = htons(static_cast<uint16_t>(sizeof udp + payload.size()));
  iphdr ip{};
  ip.version = 4;
  ip.ihl = 5;
  ip.ttl = 64;
  ip.protocol = IPPROTO_UDP;
  ip.tot_len = htons(static_cast<uint16_t>(sizeof ip + sizeof udp + payload.size()));
  ip.saddr = htonl(datagram.src);
  ip.daddr = htonl(datagram.dest);
  std::string packet(reinterpret_cast<const char*>(&ip), sizeof ip);
  return Settled(packet.append(reinterpret_cast<const char*>(&udp), sizeof udp).append(payload));
}

std::string_view UdpPayload(std::string_view packet) {
  IpHeader ip;
  if (!ParseIp(packet, &ip) || ip.whole < ip.size + sizeof(udphdr)) return {};
  return packet.substr(0, ip.whole).substr(ip.size + sizeof(udphdr));
}

std::string Settled(std::string_view packet) {
  IpHeader ip;
  std::string settled(packet);
  if (!ParseIp(packet, &ip)) return settled;
  uint16_t sum = 0;  // stands for no checksum
  if (ip.six) {
    // What the device is to complete: the sum of the pseudo header, the addresses in front of the datagram first.
    const size_t addresses = offsetof(ip6_hdr, ip6_src);
    const auto length = static_cast<uint32_t>(ip.whole - ip.size);
    sum = htons(Folded(SumOf(packet.data() + addresses, 2 * sizeof(in6_addr), length + IPPROTO_UDP)));
  } else {
    iphdr header;
    std::memcpy(&header, packet.data(), sizeof header);
    header.id = 0;
    header.check = 0;
    std::memcpy(settled.data(), &header, sizeof header);
    header.check = htons(static_cast<uint16_t>(~Folded(SumOf(settled.data(), ip.size))));
    std::memcpy(settled.data(), &header, sizeof header);
  }
  if (ip.protocol == IPPROTO_UDP && settled.size() >= ip.size + sizeof(udphdr)) {
    std::memcpy(settled.data() + ip.size + offsetof(udphdr, check), &sum, sizeof sum);
  }
  return settled;
}

}  // namespace gyre
