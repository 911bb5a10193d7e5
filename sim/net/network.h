// Network: the fate of one message or packet. At the send: latency, jitter and loss, keyed by content. At the arrival
// (Admit): partitions, which are judged only there, as in Maelstrom. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/container/inlined_vector.h"
#include "sim/base/rng.h"
#include "sim/base/time.h"
#include "sim/net/decisions.h"
#include "sim/history/message.h"
#include "sim/net/link_faults.h"

namespace gyre {

enum class LatencyDistribution : uint8_t { kConstant, kUniform, kExponential };

struct NetworkConfig {
  Duration latency{};                                                   // mean, between nodes and services
  LatencyDistribution distribution = LatencyDistribution::kConstant;    // uniform is [0, 2 * mean]
  Duration jitter = Milliseconds(1);                                    // uniform in [0, jitter), every delivery
  Duration client_latency{};                                            // constant, added where an end is a client
  Ratio loss{};                                                         // between nodes and services
  Ratio duplicate{};                                                    // the same, of messages that arrive twice
  Ratio reorder{};                                                      // the same, of messages that others overtake
};

struct Delivery {
  Instant at;        // the earliest instant of arrival
  uint64_t key = 0;  // of its fate: what orders it among arrivals at one instant
};
using Deliveries = absl::InlinedVector<Delivery, 1>;

class Network {
 public:
  // `decisions` is borrowed and must outlive the network.
  Network(const NetworkConfig& config, Decisions* decisions);

  // The deliveries of `message`, sent at `now`: none when it is lost, two when it is duplicated. The endpoints' names
  // go into the key, as ids depend on who came first; their roles say which latencies apply.
  Deliveries Route(const Message& message, const Roster& roster, Instant now);

  // The key of the fate of what is sent from `src` to `dest` with that hash of its content: another one each time.
  uint64_t FateKey(NodeId src, NodeId dest, uint64_t content_hash, const Roster& roster);
  // When what is sent at `now` arrives; nothing if it is lost. Packets and messages, neither duplicated nor reordered.
  std::optional<Instant> Arrival(uint64_t fate_key, NodeId src, NodeId dest, const Roster& roster, Instant now,
                                 uint64_t bytes = 0);

  // Must be called when an endpoint is renamed.
  void ForgetNames() { name_hashes_.clear(); }

  // Until it ends, chance neither loses nor repeats anything, nor lets anything be overtaken.
  void BeginCalm() { calm_ = true; }
  void EndCalm() { calm_ = false; }

  // Random loss spares the links of the endpoints with these names.
  void SetLossless(std::vector<std::string> names) { lossless_ = std::move(names); }

  // Partitions and lags do not affect what clients send and get.
  LinkFaults& links() { return links_; }
  // Whether what arrives now gets through: "", or why it is dropped.
  std::string_view Admit(NodeId src, NodeId dest) { return links_.IsCut(src, dest) ? "partition" : ""; }
  // How long a packet between nodes and its answer usually take: what TCP measures.
  Duration RoundTrip() const { return config_.latency * 2 + config_.jitter; }
  // What has changed the fate of any message or packet so far: "loss", "duplicate", "reorder", and names of partitions
  // and lags.
  std::set<std::string> acted() const;

 private:
  uint64_t NameHash(NodeId id, const Roster& roster);
  int64_t DrawDelay(bool between_servers, Draw& draw) const;
  std::optional<Instant> Arrival(uint64_t fate_key, NodeId src, NodeId dest, const Roster& roster, Instant now,
                                 uint64_t bytes, Ratio reorder);
  void Acts(std::string* name);

  // The chance of a misfortune now.
  Ratio Now(Ratio chance) const { return calm_ ? Ratio() : chance; }

  NetworkConfig config_;
  Decisions* decisions_;
  bool calm_ = false;
  std::vector<std::string> lossless_;
  std::vector<uint64_t> name_hashes_;  // by NodeId, as far as they were needed
  // How often each (source, destination, content) was sent: the n of the n-th occurrence. Most contents occur
  // once, so that the first is remembered in a set, at half of a map's price: this is the one thing here that
  // grows with the run (about 12 bytes a distinct content).
  absl::flat_hash_set<uint64_t> seen_;                 // looked up only
  absl::flat_hash_map<uint64_t, uint32_t> repeated_;   // looked up only
  LinkFaults links_;
  std::set<std::string> acted_;
  std::string loss_ = "loss";  // names that have not acted yet, else empty
  std::string duplicate_ = "duplicate";
  std::string reorder_ = "reorder";
};

}  // namespace gyre
