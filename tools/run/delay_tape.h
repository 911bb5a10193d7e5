// DelayTape: the delay or loss of each message and packet of a main phase. A changed run that plays the tape keeps its
// timing, although the keys of its decisions differ (docs/internals/search.md). One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "sim/loop/simulation_config.h"

namespace gyre {

struct TapedSend {
  static constexpr int64_t kLost = -1;
  static constexpr int64_t kUsual = -2;  // the run's constant delay, or else the mean latency
  static constexpr int64_t kNoCopy = -3;

  Duration at;        // since the start of the main phase
  uint64_t kind = 0;  // a hash of the link, and of the message's type or the packet's port and kind
  uint64_t size = 0;  // only compared for equality
  int64_t delay = kUsual;
  int64_t copy = kNoCopy;  // the delay of a duplicate
};

struct DelayTape {
  std::vector<TapedSend> sends;  // by time
};

Json ToJson(const DelayTape& tape);
// REQUIRES: `json` is from ToJson.
DelayTape TapeFromJson(const Json& json);

// Plays and records the tapes of one run.
class TapeDeck {
 public:
  // Both tapes are borrowed, and may be nullptr. `constant` is the override for all delays.
  TapeDeck(const NetworkConfig& network, std::optional<int64_t> constant, const DelayTape* played, DelayTape* recorded);

  // The hooks then refer to this object.
  void AddHooks(SimulationHooks* hooks);
  void OnDecision(const Decision& decision);

 private:
  void OnSend(Instant now, const Message& message, const Roster& roster, Decisions* decisions);
  void OnPacketArrival(Instant now, const Message& packet);
  std::optional<TapedSend> TakeNearest(const TapedSend& send);
  int64_t DelayOf(int64_t taped, Duration lateness, bool of_client) const;

  const NetworkConfig network_;
  const std::optional<int64_t> constant_;
  const bool plays_;
  DelayTape* const recorded_;
  std::optional<Instant> main_start_;
  std::map<uint64_t, std::multimap<Duration, TapedSend>> unused_;  // by kind
  std::map<uint64_t, size_t> packets_;                             // indexes of `recorded_`, by id
  std::tuple<Instant, NodeId, NodeId> last_arrival_;
  Duration last_due_;  // when the first packet of that arrival was due
};

}  // namespace gyre
