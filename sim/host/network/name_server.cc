// The format of packets is that of RFC 1035, section 4. A response is its query with records appended.
#include "sim/host/network/name_server.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/network/tap.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

constexpr uint32_t kServerAddress = 0x7f00000b;
constexpr uint16_t kDnsPort = 53;
constexpr size_t kDnsHeader = 12;
constexpr size_t kLongestQuery = 512;
constexpr Duration kUsualLookup = Microseconds(200);
enum RecordType : uint8_t { kAddress = 1, kPointer = 12, kSixAddress = 28 };

struct DnsQuestion {
  std::string name;
  uint16_t type = 0;
  size_t end = 0;  // of the question in the packet
};

std::optional<DnsQuestion> ReadQuestion(const std::string& packet) {
  constexpr size_t kLongestLabel = 63;
  DnsQuestion question;
  size_t at = kDnsHeader;
  while (at < packet.size() && packet[at] != '\0') {
    const size_t length = static_cast<uint8_t>(packet[at]);
    if (length > kLongestLabel || at + length >= packet.size()) return std::nullopt;
    absl::StrAppend(&question.name, question.name.empty() ? "" : ".", packet.substr(at + 1, length));
    at += length + 1;
  }
  question.end = at + 5;
  if (question.end > packet.size()) return std::nullopt;
  question.type =
      static_cast<uint16_t>(static_cast<uint8_t>(packet[at + 1]) << 8 | static_cast<uint8_t>(packet[at + 2]));
  return question;
}

std::string AsLabels(const std::string& name) {
  std::string labels;
  for (const absl::string_view label : absl::StrSplit(name, '.', absl::SkipEmpty())) {
    labels += static_cast<char>(label.size());
    absl::StrAppend(&labels, label);
  }
  return labels + '\0';
}

struct DnsAnswer {
  bool is_known = false;             // the name exists, perhaps without records of the type
  std::vector<std::string> records;  // their data
  Duration time = kUsualLookup;
};

// `words` are an address and its names.
void AnswerFromLine(const std::vector<std::string>& words, const DnsQuestion& question, DnsAnswer* answer) {
  SixAddress bytes = {};
  const bool is_six = words[0].contains(':');
  if (words.size() < 2 || inet_pton(is_six ? AF_INET6 : AF_INET, words[0].c_str(), bytes.data()) != 1) return;
  const auto is_asked = [&](const std::string& name) { return absl::EqualsIgnoreCase(name, question.name); };
  if (question.type == kPointer) {
    const std::string reversed = absl::StrCat(bytes[3], ".", bytes[2], ".", bytes[1], ".", bytes[0], ".in-addr.arpa");
    if (is_six || !is_asked(reversed)) return;
    answer->records.push_back(AsLabels(words[1]));
  } else {
    if (std::none_of(words.begin() + 1, words.end(), is_asked)) return;
    if (question.type == (is_six ? kSixAddress : kAddress)) {
      answer->records.emplace_back(bytes.begin(), bytes.begin() + (is_six ? 16 : 4));
    }
    uint32_t four = 0;
    std::memcpy(&four, bytes.data(), sizeof four);
    if (!is_six) answer->time = std::max(answer->time, LookupTimeOf(NodeAt(ntohl(four))));
  }
  answer->is_known = true;
}

DnsAnswer AnswerFrom(const std::string& zone, const DnsQuestion& question) {
  DnsAnswer answer;
  for (const absl::string_view line : absl::StrSplit(zone, '\n', absl::SkipWhitespace())) {
    AnswerFromLine(absl::StrSplit(line, absl::ByAnyChar(" \t"), absl::SkipEmpty()), question, &answer);
  }
  return answer;
}

std::string ResponseTo(std::string packet, const DnsQuestion& question, const DnsAnswer& answer) {
  constexpr char kNoSuchName = 3;
  constexpr int kSecondsToLive = 600;  // as in the responses of Docker's name server
  packet.resize(question.end);
  packet[2] = static_cast<char>(0x84 | (packet[2] & 1));  // an authoritative response
  packet[3] = static_cast<char>(0x80 | (answer.is_known ? 0 : kNoSuchName));
  packet.replace(6, 6, {0, static_cast<char>(answer.records.size()), 0, 0, 0, 0});
  for (const std::string& data : answer.records) {
    // A pointer to the question's name, the type, the class, the TTL and the length.
    packet += {'\xc0', kDnsHeader, 0, static_cast<char>(question.type), 0, 1};
    packet += {0, 0, kSecondsToLive >> 8, kSecondsToLive & 0xff, 0, static_cast<char>(data.size())};
    packet += data;
  }
  return packet;
}

// A socket of IPv6 reaches the server through the mapped address.
sockaddr_storage ServerAddress(sa_family_t family) {
  sockaddr_storage address = {};
  address.ss_family = family;
  auto& four = reinterpret_cast<sockaddr_in&>(address);
  four.sin_port = htons(kDnsPort);  // at the same offset in both families
  if (family == AF_INET6) {
    in6_addr& six = reinterpret_cast<sockaddr_in6&>(address).sin6_addr;
    six.s6_addr32[2] = htonl(UINT16_MAX);
    six.s6_addr32[3] = htonl(kServerAddress);
  } else {
    four.sin_addr.s_addr = htonl(kServerAddress);
  }
  return address;
}

}  // namespace

bool IsNameServer(const sockaddr_storage& address) {
  const sockaddr_storage server = ServerAddress(address.ss_family);
  const auto& four = reinterpret_cast<const sockaddr_in&>(address);
  if (four.sin_port != htons(kDnsPort)) return false;
  if (address.ss_family == AF_INET) return four.sin_addr.s_addr == htonl(kServerAddress);
  return address.ss_family == AF_INET6 && IN6_ARE_ADDR_EQUAL(&reinterpret_cast<const sockaddr_in6&>(address).sin6_addr,
                                                             &reinterpret_cast<const sockaddr_in6&>(server).sin6_addr);
}

void NameServer::Open(pid_t stub, std::function<std::string()> zone) {
  if (zone_) return;
  zone_ = std::move(zone);
  Attach(stub);
}

void NameServer::Attach(pid_t stub) {
  if (!zone_) return;
  socket_ = OpenUdpSocket(stub);
  // The node may have its own DNS server, which binds this port of all addresses.
  const int is_shared = 1;
  setsockopt(socket_.get(), SOL_SOCKET, SO_REUSEADDR, &is_shared, sizeof is_shared);
  sockaddr_storage address = {};
  socklen_t size = sizeof address;
  getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&address), &size);
  address = ServerAddress(address.ss_family);
  if (bind(socket_.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0) socket_.Reset();
}

void NameServer::ReadQueries(int64_t now) {
  while (socket_.valid()) {
    std::array<char, kLongestQuery> bytes;
    Response response;
    socklen_t length = sizeof response.to;
    const ssize_t size =
        recvfrom(socket_.get(), bytes.data(), bytes.size(), 0, reinterpret_cast<sockaddr*>(&response.to), &length);
    if (size < 0) return;
    const std::string query(bytes.data(), static_cast<size_t>(size));
    const std::optional<DnsQuestion> question = ReadQuestion(query);
    if (!question.has_value()) continue;
    const DnsAnswer answer = AnswerFrom(zone_(), *question);
    response.packet = ResponseTo(query, *question, answer);
    pending_.emplace(now + answer.time.ns(), std::move(response));
  }
}

void NameServer::SendResponses(int64_t now) {
  while (next_response() <= now) {
    const Response response = std::move(pending_.extract(pending_.begin()).mapped());
    sendto(socket_.get(), response.packet.data(), response.packet.size(), 0,
           reinterpret_cast<const sockaddr*>(&response.to), sizeof response.to);
    if (KernelDefersPackets()) AwaitPackets();
  }
}

int64_t NameServer::next_response() const { return pending_.empty() ? kNever : pending_.begin()->first; }

}  // namespace gyre
