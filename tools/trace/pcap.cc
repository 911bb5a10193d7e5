// The simulated network has no TCP headers, so they are made up here. Each packet appears once, at the time of its
// sending. A comment says if it was dropped.
#include "tools/trace/pcap.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <deque>
#include <map>
#include <utility>

#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr uint32_t kFirstClientAddress = 0xc6120001;  // 198.18.0.1
constexpr uint16_t kJsonMessagePort = 4;              // unassigned, so that no dissector claims it
constexpr size_t kMaxSegmentBytes = 65'000;

// The file is big-endian, like the headers in it.
std::string BigEndianBytes(uint64_t value, size_t size) {
  std::string bytes(size, '\0');
  for (size_t i = size; i-- > 0; value >>= 8) bytes[i] = static_cast<char>(value);
  return bytes;
}
std::string Be16(uint64_t value) { return BigEndianBytes(value, 2); }
std::string Be32(uint64_t value) { return BigEndianBytes(value, 4); }

std::string PaddedToWords(std::string_view bytes) { return Concat(bytes, std::string(-bytes.size() % 4, '\0')); }

std::string PcapOption(uint16_t code, std::string_view value) {
  return Concat(Be16(code), Be16(value.size()), PaddedToWords(value));
}

std::string InternetChecksum(std::string_view bytes) {
  uint64_t sum = 0;
  for (size_t i = 0; i < bytes.size(); ++i) sum += uint64_t{static_cast<uint8_t>(bytes[i])} << (i % 2 == 0 ? 8 : 0);
  while (sum > UINT16_MAX) sum = (sum & UINT16_MAX) + (sum >> 16);
  return Be16(~sum);
}

class PcapWriter {
 public:
  PcapWriter(const Trace& trace, std::vector<uint32_t> addresses) : trace_(trace), addresses_(std::move(addresses)) {
    constexpr uint32_t kByteOrderMagic = 0x1a2b3c4d;
    constexpr uint16_t kRawIp = 101;
    AddBlock(kSection, Concat(Be32(kByteOrderMagic), Be16(1), Be16(0), BigEndianBytes(UINT64_MAX, 8)));
    AddBlock(kInterface, Concat(Be16(kRawIp), Be16(0), Be32(0), PcapOption(kTimeResolution, "\x09")));  // ns
    std::string names;
    for (uint32_t i = 0; i < trace.endpoints.size(); ++i) {
      if (i == addresses_.size()) addresses_.push_back(kFirstClientAddress + i);
      names += PcapOption(kIpv4Name, Concat(Be32(addresses_[i]), trace.endpoints[i].name, std::string(1, '\0')));
    }
    AddBlock(kNames, names);
  }

  void AddMessage(const TraceMessage& message, std::string_view body) {
    for (size_t at = 0; at < body.size(); at += kMaxSegmentBytes) {
      const std::string_view part = body.substr(at, kMaxSegmentBytes);
      AddIp(message, IPPROTO_UDP,
            Concat(Be16(kJsonMessagePort), Be16(kJsonMessagePort), Be16(8 + part.size()), Be16(0), part));
    }
  }

  void AddPacket(const TraceMessage& message, const PacketSummary& packet, std::string_view bytes) {
    switch (packet.kind) {
      case Packet::Kind::kDatagram:
        return AddFrame(message, bytes);
      case Packet::Kind::kSyn:
        return AddSegment(message, packet, TH_SYN, "");
      case Packet::Kind::kAccept:
        return AddSegment(message, packet, TH_SYN | TH_ACK, "");
      case Packet::Kind::kFin:
        return AddSegment(message, packet, TH_FIN | TH_ACK, "");
      case Packet::Kind::kRefuse:
      case Packet::Kind::kReset:
        return AddSegment(message, packet, TH_RST | TH_ACK, "");
      default:
        for (size_t at = 0; at < bytes.size(); at += kMaxSegmentBytes) {
          AddSegment(message, packet, TH_PUSH | TH_ACK, bytes.substr(at, kMaxSegmentBytes));
        }
    }
  }

  std::string Finish() && { return std::move(file_); }

 private:
  enum BlockType { kInterface = 1, kNames = 4, kFrame = 6, kSection = 0x0a0d0d0a };
  enum OptionCode { kComment = 1, kIpv4Name = 1, kTimeResolution = 9 };

  // The sequence numbers of one direction of a connection.
  struct Sequence {
    uint32_t next = 0;
    uint32_t delivered = 0;
    std::deque<std::pair<int64_t, uint32_t>> in_flight;  // the time of a delivery, and `delivered` after it
  };

  void AddSegment(const TraceMessage& message, const PacketSummary& packet, unsigned flags, std::string_view bytes) {
    Sequence& own = sequences_[{packet.connection, message.from}];
    Sequence& peer = sequences_[{packet.connection, message.to}];
    for (; !peer.in_flight.empty() && peer.in_flight.front().first <= message.sent; peer.in_flight.pop_front()) {
      peer.delivered = peer.in_flight.front().second;
    }
    const bool is_syn = (flags & TH_SYN) != 0;
    // Wireshark recognizes a reused port by a new initial sequence number.
    if (is_syn) own.next = static_cast<uint32_t>(message.sent / 1000);
    const std::string_view options = is_syn ? "\x01\x03\x03\x0e" : "";  // the largest window scale
    std::string segment =
        Concat(Be16(packet.src_port), Be16(packet.dest_port), Be32(own.next), Be32(peer.delivered),
               Be16((5 + options.size() / 4) << 12 | flags), Be16(UINT16_MAX), Be32(0), options, bytes);
    segment.replace(16, 2,
                    InternetChecksum(Concat(AddressesOf(message), Be16(IPPROTO_TCP), Be16(segment.size()), segment)));
    own.next += (flags & (TH_SYN | TH_FIN)) != 0 ? 1 : static_cast<uint32_t>(bytes.size());
    if (message.fate == Fate::kTaken) own.in_flight.emplace_back(message.ended, own.next);
    AddIp(message, IPPROTO_TCP, segment);
  }

  std::string AddressesOf(const TraceMessage& message) const {
    return Be32(addresses_[message.from]) + Be32(addresses_[message.to]);
  }

  void AddIp(const TraceMessage& message, unsigned protocol, std::string_view content) {
    constexpr unsigned kTimeToLive = 64;
    std::string header = Concat(Be16(0x4500), Be16(20 + content.size()), Be32(0), Be16(kTimeToLive << 8 | protocol),
                                Be16(0), AddressesOf(message));
    header.replace(10, 2, InternetChecksum(header));
    AddFrame(message, Concat(header, content));
  }

  void AddFrame(const TraceMessage& message, std::string_view bytes) {
    std::string block = Concat(Be32(0), BigEndianBytes(static_cast<uint64_t>(message.sent), 8), Be32(bytes.size()),
                               Be32(bytes.size()), PaddedToWords(bytes));
    if (message.fate == Fate::kLost || message.sent_again) {
      const std::string later =
          message.fate == Fate::kTaken ? Concat("; delivered at ", ToString(Instant(message.ended))) : "";
      block += PcapOption(kComment, Concat("dropped: ", trace_.reasons[message.lost], later));
    }
    AddBlock(kFrame, block);
  }

  // Also ends the block's list of options.
  void AddBlock(BlockType type, std::string_view content) {
    const std::string size = Be32(content.size() + 16);
    file_ += Concat(Be32(type), size, content, Be32(0), size);
  }

  const Trace& trace_;
  std::vector<uint32_t> addresses_;                                  // by endpoint
  std::map<std::pair<ConnectionId, uint32_t>, Sequence> sequences_;  // by connection and sender
  std::string file_;
};

}  // namespace

absl::StatusOr<std::string> PcapOf(const Trace& trace, const Payloads& payloads, std::vector<uint32_t> addresses) {
  PcapWriter writer(trace, std::move(addresses));
  BodyReader bodies(trace);
  for (size_t i = 0; i < trace.messages.size(); ++i) {
    const TraceMessage& message = trace.messages[i];
    const absl::StatusOr<std::string_view> body = bodies.Read(i);
    if (!body.ok()) return body.status();
    if (PacketSummary packet; message.is_packet && ParseSummary(*body, &packet)) {
      const std::string_view bytes = payloads.BytesOf(message.id, packet);
      if (bytes.size() < packet.size) {
        return absl::ResourceExhaustedError("--pcap: this run has too much traffic to capture; shorten it first");
      }
      writer.AddPacket(message, packet, bytes);
    } else {
      writer.AddMessage(message, *body);
    }
  }
  return std::move(writer).Finish();
}

}  // namespace gyre
