// Packets of real servers in a story: which of them a fault kept back, and how many there were beside those that are
// shown. Pure functions of an trace, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/base/time.h"
#include "tools/trace/trace.h"

namespace gyre {

// How many ns a packet is under way at least that is much later than usual in this run.
int64_t LateFrom(const Trace& trace);

// What one node sent to a port of another, or from it.
struct Traffic {
  uint32_t from = 0;  // endpoints
  uint32_t to = 0;
  std::string port;  // "port 2380"
  uint64_t packets = 0;
  uint64_t bytes = 0;
  uint64_t connects = 0;  // of the packets
  uint64_t refused = 0;
  uint64_t resets = 0;
  uint64_t lost = 0;    // at first: most were sent again
  Duration longest;     // that one was under way, if it was much longer than usual; else 0
};

// "port 2380", of a packet.
std::string PortOf(const Trace& trace, const TraceMessage& packet);

// Packets that were sent in [from, to), are not in `shown`, which is sorted, and stand out like rare lines of a log: an
// opened, refused or reset connection, a request with text. At most `most`, the last ones.
std::vector<uint32_t> RarePackets(const Trace& trace, Instant from, Instant to,
                                  const std::vector<uint32_t>& shown, size_t most);

// Of the packets that were sent in [from, to) and are not in `shown`, which is sorted: by nodes, then by port.
std::vector<Traffic> TrafficOf(const Trace& trace, Instant from, Instant to, const std::vector<uint32_t>& shown);

// Packets to `node` that were sent in [from, to) and were lost or much later than usual: of each other node the first
// that followed from one of `news`, which is sorted; if there is none, the first of all.
std::vector<uint32_t> KeptBack(const Trace& trace, uint32_t node, Instant from, Instant to,
                               const std::vector<uint32_t>& news);

}  // namespace gyre
