// The kernel sends the fragments of a datagram in order and within one system call. RFC 791, and RFC 8200, section 4.5.
#include "sim/host/network/fragments.h"

#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>

namespace gyre {
namespace {

struct Fragment {
  size_t header_size = 0;  // of the whole packet
  size_t offset = 0;       // of `data`, after that header
  bool is_last = false;
  uint8_t protocol = 0;
  std::string_view data;
};

template <typename Header>
Header HeaderAt(std::string_view packet, size_t offset = 0) {
  Header header{};
  packet.substr(offset).copy(reinterpret_cast<char*>(&header), sizeof header);
  return header;
}

// Returns nullopt for an unfragmented packet.
std::optional<Fragment> ParseFragment(std::string_view packet) {
  constexpr size_t kUnit = 8;  // bytes, of the offset in IPv4
  const auto ip = HeaderAt<iphdr>(packet);
  if (ip.version == 4) {
    const uint16_t place = ntohs(ip.frag_off);
    const size_t size = ip.ihl * sizeof(uint32_t);
    if ((place & (IP_MF | IP_OFFMASK)) == 0 || packet.size() < size) return std::nullopt;
    return Fragment{size, (place & IP_OFFMASK) * kUnit, (place & IP_MF) == 0, ip.protocol, packet.substr(size)};
  }
  constexpr size_t kHeaders = sizeof(ip6_hdr) + sizeof(ip6_frag);
  if (packet.size() < kHeaders || HeaderAt<ip6_hdr>(packet).ip6_nxt != IPPROTO_FRAGMENT) return std::nullopt;
  const auto header = HeaderAt<ip6_frag>(packet, sizeof(ip6_hdr));
  return Fragment{sizeof(ip6_hdr), ntohs(static_cast<uint16_t>(header.ip6f_offlg & IP6F_OFF_MASK)),
                  (header.ip6f_offlg & IP6F_MORE_FRAG) == 0, header.ip6f_nxt, packet.substr(kHeaders)};
}

// Turns the header of the first fragment into that of the whole packet. Settled (segment.h) renews its checksum.
void FinishHeader(uint8_t protocol, std::string* packet) {
  if (auto ip = HeaderAt<iphdr>(*packet); ip.version == 4) {
    ip.frag_off = 0;
    ip.tot_len = htons(static_cast<uint16_t>(packet->size()));
    std::memcpy(packet->data(), &ip, sizeof ip);
    return;
  }
  auto ip = HeaderAt<ip6_hdr>(*packet);
  ip.ip6_nxt = protocol;
  ip.ip6_plen = htons(static_cast<uint16_t>(packet->size() - sizeof ip));
  std::memcpy(packet->data(), &ip, sizeof ip);
}

}  // namespace

std::string_view Fragments::Join(std::string_view packet) {
  const std::optional<Fragment> fragment = ParseFragment(packet);
  if (!fragment.has_value()) return packet;
  if (fragment->offset == 0) joined_ = packet.substr(0, fragment->header_size);
  if (joined_.size() != fragment->header_size + fragment->offset) return {};
  joined_ += fragment->data;
  if (!fragment->is_last) return {};
  FinishHeader(fragment->protocol, &joined_);
  return joined_;
}

}  // namespace gyre
