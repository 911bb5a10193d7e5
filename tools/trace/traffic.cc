#include "tools/trace/traffic.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "sim/base/concat.h"
#include "sim/history/packet_text.h"

namespace gyre {
namespace {

constexpr size_t kSample = 1'000;     // packets, to know how long they usually take
constexpr int64_t kUsualTimes = 20;   // the usual time, and a packet is late
constexpr size_t kMostAlike = 2;      // rare packets of one type from one node to another
constexpr int64_t kLeastLate = 20'000'000;  // ns

bool IsLost(const Trace& trace, const TraceMessage& m) {
  // A connection that ends takes with it what was under way.
  return m.sent_again || (m.fate == Fate::kLost && trace.reasons[m.lost] != "reset");
}

// "port 2380" and "connect" of "port 2380 connect".
std::pair<std::string_view, std::string_view> PortAndPurpose(std::string_view type) {
  const size_t space = type.find(' ', type.find(' ') + 1);
  if (space == std::string_view::npos) return {type, ""};
  return {type.substr(0, space), type.substr(space + 1)};
}

}  // namespace

int64_t LateFrom(const Trace& trace) {
  // The median of some packets in the first part of the run is what is usual.
  std::vector<int64_t> times;
  for (const TraceMessage& m : trace.messages) {
    if (m.is_packet && m.fate == Fate::kTaken && !m.sent_again) times.push_back(m.ended - m.sent);
    if (times.size() == kSample) break;
  }
  if (times.empty()) return kLeastLate;
  const auto middle = times.begin() + std::ssize(times) / 2;
  std::nth_element(times.begin(), middle, times.end());
  return std::max(*middle * kUsualTimes, kLeastLate);
}

std::string PortOf(const Trace& trace, const TraceMessage& packet) {
  return std::string(PortAndPurpose(trace.types[packet.type]).first);
}

std::vector<uint32_t> RarePackets(const Trace& trace, Instant from, Instant to,
                                  const std::vector<uint32_t>& shown, size_t most) {
  std::map<std::tuple<uint32_t, uint32_t, uint32_t>, std::vector<uint32_t>> alike;  // by nodes and type
  for (size_t i = trace.FirstSent(from.ns()); i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.sent >= to.ns()) break;
    const uint32_t number = static_cast<uint32_t>(i);
    if (!m.is_packet || std::binary_search(shown.begin(), shown.end(), number)) continue;
    std::vector<uint32_t>& packets = alike[{m.from, m.to, m.type}];
    if (packets.size() <= kMostAlike) packets.push_back(number);
  }
  std::vector<uint32_t> rare;
  for (const auto& [key, packets] : alike) {
    const bool stands_out = !PortAndPurpose(trace.types[std::get<2>(key)]).second.empty();
    if (stands_out && packets.size() <= kMostAlike) rare.insert(rare.end(), packets.begin(), packets.end());
  }
  std::sort(rare.begin(), rare.end());
  if (rare.size() > most) rare.erase(rare.begin(), rare.end() - static_cast<ptrdiff_t>(most));
  return rare;
}

std::vector<Traffic> TrafficOf(const Trace& trace, Instant from, Instant to,
                               const std::vector<uint32_t>& shown) {
  const int64_t late = LateFrom(trace);
  std::map<std::tuple<uint32_t, uint32_t, std::string_view>, Traffic> all;
  for (size_t i = trace.FirstSent(from.ns()); i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.sent >= to.ns()) break;
    if (!m.is_packet || std::binary_search(shown.begin(), shown.end(), static_cast<uint32_t>(i))) continue;
    const auto [port, purpose] = PortAndPurpose(trace.types[m.type]);
    Traffic& traffic = all[{m.from, m.to, port}];
    ++traffic.packets;
    traffic.bytes += m.size;
    traffic.connects += purpose == "connect";
    traffic.refused += purpose == "refuse";
    traffic.resets += purpose == "reset";
    traffic.lost += IsLost(trace, m);
    const int64_t taken = m.fate == Fate::kTaken && m.ended - m.sent >= late ? m.ended - m.sent : 0;
    traffic.longest = std::max(traffic.longest, Duration(taken));
  }
  std::vector<Traffic> list;
  for (auto& [key, traffic] : all) {
    std::tie(traffic.from, traffic.to, std::ignore) = key;
    traffic.port = std::get<std::string_view>(key);
    list.push_back(std::move(traffic));
  }
  return list;
}

std::vector<uint32_t> KeptBack(const Trace& trace, uint32_t node, Instant from, Instant to,
                               const std::vector<uint32_t>& news) {
  const int64_t late = LateFrom(trace);
  std::vector<uint32_t> packets;
  std::vector<bool> found(trace.endpoints.size());  // by sender
  uint32_t first = kNoMessageNumber;
  for (size_t i = trace.FirstSent(from.ns()); i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.sent >= to.ns()) break;
    if (!m.is_packet || m.to != node || m.size == 0 || found[m.from]) continue;
    if (!IsLost(trace, m) && m.ended - m.sent < late) continue;
    first = std::min(first, static_cast<uint32_t>(i));
    if (!std::binary_search(news.begin(), news.end(), m.read)) continue;
    found[m.from] = true;
    packets.push_back(static_cast<uint32_t>(i));
  }
  if (packets.empty() && first != kNoMessageNumber) packets.push_back(first);
  return packets;
}

}  // namespace gyre
