// When TCP sends again what nobody acknowledges, and when it gives up: the timers of Linux with its usual settings
// (net/ipv4/tcp_timer.c, since 6.5). From values to values.
#pragma once

#include <cstdint>

#include "sim/base/time.h"
#include "sim/history/packet.h"

namespace gyre {

// What has been tried for the oldest packet of one direction that nobody has acknowledged.
struct Tries {
  Instant first_sent;
  uint32_t repeats = 0;                // how often it was sent again
  bool was_alone = false;              // nothing else was under way when that began
  Instant lost_since = Instant::Max(); // when it was first taken for lost: time-outs count from then

  // It is sent again at `now`.
  void Repeat(Instant now);
};

// Whether it is sent again until the peer acknowledges it. What tells of room in a buffer only has to arrive.
bool NeedsAck(const Packet& packet);
// Whether it belongs to a connection's set-up: its acknowledgement is a packet.
bool IsSetUp(const Packet& packet);
// Whether it is a keepalive probe.
bool IsProbe(const Packet& packet);

// When the packet, sent for the last time at `sent`, is sent again or given up.
Instant NextTry(const Packet& packet, const Tries& tries, Instant sent, Duration round_trip);
// Whether it is given up at `now`, when it would be sent again.
bool IsGivenUp(const Packet& packet, const Tries& tries, Instant now);

}  // namespace gyre
