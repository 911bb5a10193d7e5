#include "sim/net/retransmission.h"

#include <algorithm>

namespace gyre {
namespace {

constexpr Duration kLeastPause = Milliseconds(200);  // TCP_RTO_MIN; the measured round trip comes on top
constexpr Duration kLongestPause = Seconds(120);     // TCP_RTO_MAX
constexpr Duration kPatience = Milliseconds(924'600);  // 15 tries (tcp_retries2), if the round trip took no time
constexpr uint32_t kEvenSyns = 4;                    // tcp_syn_linear_timeouts: so many more, a second apart
constexpr uint32_t kSyns = 6 + kEvenSyns;            // tcp_syn_retries
constexpr uint32_t kAccepts = 5;                     // tcp_synack_retries

Duration Doubled(Duration first, uint32_t times) {
  return std::min(first * (int64_t{1} << std::min(times, 20u)), kLongestPause);
}

Duration PauseAfter(const Packet& packet, const Tries& tries, Duration round_trip) {
  const uint32_t repeats = tries.repeats;
  if (IsProbe(packet)) return Seconds(packet.probe_interval);
  if (packet.kind == Packet::Kind::kSyn) return Doubled(Seconds(1), repeats - std::min(repeats, kEvenSyns));
  if (packet.kind == Packet::Kind::kAccept) return Doubled(Seconds(1), repeats);
  // A packet that nothing follows is sent again once before that counts as a loss (a tail loss probe).
  const uint32_t losses = tries.was_alone && repeats > 0 ? repeats - 1 : repeats;
  return Doubled(kLeastPause + round_trip, losses);
}

Instant TimeOutBegins(const Packet& packet, const Tries& tries) {
  return packet.kind == Packet::Kind::kSyn || IsProbe(packet) ? tries.first_sent : tries.lost_since;
}

}  // namespace

void Tries::Repeat(Instant now) {
  ++repeats;
  if (repeats == (was_alone ? 2 : 1)) lost_since = now;
}

bool NeedsAck(const Packet& packet) {
  return packet.kind == Packet::Kind::kSyn || packet.kind == Packet::Kind::kAccept ||
         packet.kind == Packet::Kind::kData || packet.kind == Packet::Kind::kFin;
}

bool IsSetUp(const Packet& packet) { return packet.kind == Packet::Kind::kSyn || packet.kind == Packet::Kind::kAccept; }

bool IsProbe(const Packet& packet) { return packet.probe_interval > 0; }

Instant NextTry(const Packet& packet, const Tries& tries, Instant sent, Duration round_trip) {
  const Instant next = sent + PauseAfter(packet, tries, round_trip);
  const Instant since = TimeOutBegins(packet, tries);
  const bool is_bounded = packet.patience > Duration() && !IsProbe(packet) && since != Instant::Max();
  return is_bounded ? std::min(next, since + packet.patience) : next;
}

bool IsGivenUp(const Packet& packet, const Tries& tries, Instant now) {
  if (!NeedsAck(packet)) return false;
  if (packet.kind == Packet::Kind::kAccept) return tries.repeats >= kAccepts;
  if (packet.kind == Packet::Kind::kSyn && tries.repeats >= kSyns) return true;
  const Instant since = TimeOutBegins(packet, tries);
  if (packet.patience > Duration()) return since != Instant::Max() && now >= since + packet.patience;
  return packet.kind != Packet::Kind::kSyn && since != Instant::Max() && now >= since + kPatience;
}

}  // namespace gyre
