// HangUps: decides which requests their clients abandon, and when. A request is any data that a client sends on a TCP
// connection that it has opened. Owned by PacketTransit. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/history/packet.h"
#include "sim/net/transit.h"

namespace gyre {

// The decision about a request. 0: the client waits for the response. n > 0: the client hangs up before the server's
// n-th event after the arrival. -n: the client hangs up after n percent of the packet's segments, at least one.
inline constexpr char kHangUpKind[] = "hang-up";

class HangUps {
 public:
  // Both pointers are borrowed.
  HangUps(Decisions* decisions, Transit* transit) : decisions_(decisions), transit_(transit) {}

  void AddClient(uint32_t node) { clients_.insert(node); }
  // Only requests to enabled nodes can be abandoned. The nodes in `from` hang up, or else the clients.
  // Returns whether that changed anything.
  bool Enable(uint32_t node, bool is_enabled, std::set<uint32_t> from = {});

  // May shorten the packet. Returns false if its sender has already hung up.
  bool OnSend(Packet* packet, Instant now);
  void OnArrival(const Packet& packet);
  // The node has started or finished a step.
  void OnEvent(uint32_t node);

  // The FIN of each client that hangs up now.
  std::vector<Packet> TakeDue() { return std::exchange(due_, {}); }
  bool has_happened() const { return !closed_.empty(); }

 private:
  struct Doomed {
    Packet fin;
    int64_t events = 0;  // of the server, until the client hangs up
    bool has_arrived = false;
  };

  void Decide(Packet* request, Instant now);
  void HangUp(std::map<ConnectionId, Doomed>::iterator doomed);

  Decisions* decisions_;
  Transit* transit_;
  std::set<uint32_t> clients_;
  std::map<uint32_t, std::set<uint32_t>> enabled_;  // by server: the nodes that hang up
  std::map<ConnectionId, Doomed> doomed_;
  std::set<ConnectionId> closed_;  // their clients send nothing more
  std::vector<Packet> due_;
};

}  // namespace gyre
