// ConnectionCuts: resets new TCP connections after their first messages, so that a client loses its connection again
// while it reconnects. A message is a packet with data, in either direction. Owned by PacketTransit. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/history/packet.h"

namespace gyre {

struct CutPlan {
  // The i-th new connection between the node and each peer is reset after `messages[i]` messages. All later ones are
  // reset after `later` messages, unless that is 0.
  std::vector<int64_t> messages = {};
  int64_t later = 0;
  // Each new connection is closed before its first byte, as by a proxy. The listening program never sees it.
  bool closes = false;
};

class ConnectionCuts {
 public:
  void Set(uint32_t node, CutPlan plan);
  // Returns false if the packet's connection has just been cut.
  bool OnSend(const Packet& packet);
  // May turn the last packet of a handshake into a reset.
  void OnArrival(Packet* packet);
  // The reset that follows the last message of each connection that is cut now, and the FIN of each that is closed.
  std::vector<Packet> TakeDue() { return std::exchange(due_, {}); }

 private:
  struct Plan : CutPlan {
    std::map<uint32_t, size_t> connections = {};  // so far, by peer
    std::map<ConnectionId, int64_t> left = {};    // messages
  };
  std::map<uint32_t, Plan> plans_;  // by node
  std::vector<Packet> due_;
};

}  // namespace gyre
