// ConnectionCuts: resets new TCP connections after their first messages, so that a client loses its connection again
// while it reconnects. A message is a packet with data, in either direction. Owned by PacketTransit. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/history/packet.h"

namespace gyre {

class ConnectionCuts {
 public:
  // The i-th new connection between the node and each peer is reset after `messages[i]` messages. All later ones are
  // reset after `later` messages, unless that is 0.
  void Set(uint32_t node, std::vector<int64_t> messages, int64_t later);
  // Returns false if the packet's connection has just been cut.
  bool OnSend(const Packet& packet);
  // The reset that follows the last message of each connection that is cut now.
  std::vector<Packet> TakeDue() { return std::exchange(due_, {}); }

 private:
  struct Plan {
    std::vector<int64_t> messages;
    int64_t later = 0;
    std::map<uint32_t, size_t> connections = {};  // so far, by peer
    std::map<ConnectionId, int64_t> left = {};    // messages
  };
  std::map<uint32_t, Plan> plans_;  // by node
  std::vector<Packet> due_;
};

}  // namespace gyre
