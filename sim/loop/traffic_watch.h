// TrafficWatch: finds traffic between nodes that keeps itself going, clients that reconnect in a tight loop, and
// servers that ignore a request. It never changes a run. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/time.h"
#include "sim/history/packet.h"

namespace gyre {

// Kinds of message or packet, each of which makes its receiver send the next one. The last one leads to the first.
struct TrafficCycle {
  struct Hop {
    uint32_t src = 0;  // of one such message
    uint32_t dest = 0;
    std::string name;  // the type of a message, or "syn :5432"
  };
  std::vector<Hop> hops;
  Instant since;
  Instant first_seen = {};        // earlier than that if the cycle was interrupted, as by a fault
  uint64_t count = 0;             // of all its messages since then
  uint64_t per_second = 0;        // most recently
  uint64_t first_per_second = 0;  // in its first window
};

// For each operation, every server may send ten messages to every other.
inline uint64_t MessagesExplainedBy(uint64_t operations, uint64_t servers) {
  return operations * 10 * servers * servers;
}

struct ReconnectLoop {
  uint32_t client = 0;
  uint32_t server = 0;
  uint64_t attempts = 0;  // in a row, each right after a refusal
  Instant since;
  Instant until;
};

class TrafficWatch {
 public:
  // The start of a cycle may be dated so much too early.
  static constexpr Duration kLongestWindow = Seconds(1);

  // `is_watched` has an entry for each node, and is false for the programs that make the load.
  TrafficWatch(const std::vector<bool>& is_watched, uint64_t servers);

  // The node's next step reads this.
  void OnArrival(uint32_t src, uint32_t dest, std::string_view type);
  void OnArrival(const Packet& packet, Instant now);
  void OnStep(uint32_t index);
  void OnSend(uint32_t src, uint32_t dest, std::string_view type, Instant now);
  void OnSend(const Packet& packet, Instant now);
  // An operation explains a number of messages.
  void OnOperation() { ++operations_; }

  // The cycle that is repeating at this time, far more often than the operations explain.
  const TrafficCycle* CycleAt(Instant now) const;
  // A message of the commonest type in the last window.
  const std::optional<TrafficCycle::Hop>& commonest() const { return commonest_; }
  bool IsWatched(uint32_t node) const { return node < nodes_.size() && nodes_[node].is_watched; }
  // The longest one of the run.
  const std::optional<ReconnectLoop>& reconnect_loop() const { return reconnect_loop_; }
  // Whether the node has received a connection or data on a listening port, and has not responded to any since.
  bool IgnoresRequest(uint32_t node) const { return nodes_[node].ignores_request; }
  // How many connections its clients have closed since then.
  uint64_t AbandonedAt(uint32_t node) const { return nodes_[node].abandoned; }
  // The abandoned requests that a reset has followed, and that AbandonedAt omits. A late response would be invisible.
  uint64_t CutOffAt(uint32_t node) const { return nodes_[node].cut_off; }
  // The longest time for which a client waited before it abandoned such a request.
  Duration LongestWaitAt(uint32_t node) const { return nodes_[node].longest_wait; }
  void OnStart(uint32_t node) { nodes_[node] = {nodes_[node].is_watched}; }
  Instant LastResponseOf(uint32_t node) const { return nodes_[node].last_response; }

 private:
  // A kind of message or packet is a hash. 0 stands for none, and for the traffic of the load.
  using Kind = uint64_t;
  struct WatchedNode {
    bool is_watched = false;
    Kind arrived = 0;  // the last one since its last step, of those that may cause another
    uint64_t arrivals = 0;
    Kind trigger = 0;  // the same for its last step
    bool had_one_arrival = false;
    bool has_sent = false;  // in that step
    bool ignores_request = false;
    uint64_t abandoned = 0;
    uint64_t cut_off = 0;
    Instant last_request = {};
    Duration longest_wait = {};
    Instant last_response = {};
  };
  struct Sampled {
    TrafficCycle::Hop hop;
    Instant first;
    uint64_t samples = 0;
    std::map<Kind, uint64_t> triggers = {};  // how many samples each has caused
  };
  // The steps that read only one message of a kind.
  struct LoneSteps {
    uint64_t all = 0;
    uint64_t sending = 0;
  };
  struct Reconnects {
    Instant refused;
    ReconnectLoop loop;
  };

  void Arrive(uint32_t node, Kind kind);
  bool IsSampleDue();
  void Sample(Kind kind, Kind trigger, TrafficCycle::Hop hop, Instant now);
  std::vector<Kind> CycleInWindow() const;
  void CloseWindow(Instant now);

  const uint64_t servers_;
  std::vector<WatchedNode> nodes_;
  uint64_t sent_ = 0;
  uint64_t operations_ = 0;  // in the window
  uint64_t samples_ = 0;     // likewise
  Instant window_start_;
  std::map<Kind, Sampled> window_;
  std::map<Kind, Sampled> all_in_window_;  // also those without a cause
  std::optional<TrafficCycle::Hop> commonest_;
  std::array<LoneSteps, 256> lone_steps_ = {};  // by the kind modulo the size
  std::optional<TrafficCycle> cycle_;           // of the last window
  std::vector<Kind> kinds_of_cycle_;
  std::map<Kind, Instant> first_cycles_;                            // the start of the first long cycle with each kind
  std::map<std::pair<uint32_t, uint32_t>, Reconnects> reconnects_;  // by client and server
  std::optional<ReconnectLoop> reconnect_loop_;
};

}  // namespace gyre
