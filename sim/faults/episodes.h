// Episodes: a fault scheduler that watches the system. An episode injects one fault or a pair, holds it until the
// system has reacted, heals it, and waits until operations succeed again. The output is plain faults, so a replay needs
// no scheduler (docs/internals/simulation.md). Owned by the simulation. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sim/faults/episode_config.h"

namespace gyre {

// The scheduler's view of the system. Times count from the start of the main phase.
struct SystemView {
  struct NodeView {
    bool leads = false;  // as the node reports
    bool is_up = true;   // running, and initialized after its last restart
    uint64_t sent = 0;   // messages and packets
  };
  Duration now;
  std::optional<Duration> served_since;  // as in ServiceWatch
  std::map<std::string, NodeView> nodes;
};

class Episodes {
 public:
  Episodes(uint64_t seed, EpisodeConfig config);

  // When Look must be called next. Returns nullopt once the scheduler is done.
  std::optional<Duration> next_look() const { return next_look_; }
  // Returns the faults to inject, none of them before `earliest`.
  std::vector<Fault> Look(const SystemView& view, Duration earliest);

  // A rare log line marks a moment at which a node does something unusual, such as a snapshot or an election.
  void OnLog(const std::string& node, std::string_view text, Duration now);
  // Someone else has healed all faults, and wants none before `until`.
  void Suspend(Duration until);

 private:
  enum class State : uint8_t { kRecovering, kCalm, kAwaitingLogLine, kHolding, kLingering };
  struct Target {
    NodeNameList group;
    std::optional<std::string> node;  // nullopt: the fault draws its own nodes
  };

  void AwaitService(const SystemView& view);
  void BeginEpisode(const SystemView& view, const std::optional<std::string>& logger);
  bool WantsUpgrade(const SystemView& view) const;
  void UpgradeNext();
  Target ChooseTarget(const SystemView& view, const NodeNameList& group);
  void Inject(const Nemesis& nemesis, const Target& target, const SystemView& view);
  void AwaitReaction(const SystemView& view);
  void InjectSecond(const SystemView& view);
  void Heal();
  void Enter(State state, Duration until);
  // A kind of this seed that can target some node of `group`, or nullptr.
  const Nemesis* ChooseKind(const NodeNameList& group);
  // The node that reports that it leads, or else the one that has sent the most since the last fault began or ended.
  std::optional<std::string> LeaderOf(const NodeNameList& nodes, const SystemView& view) const;
  Duration Magnitude(Duration least, Duration most);
  bool OneIn(uint64_t count) { return draw_.Below(count) == 0; }

  const uint64_t seed_;
  const EpisodeConfig config_;
  const Duration unit_;  // the typical length of a fault
  const bool spares_majority_;
  Draw draw_;
  std::vector<const Nemesis*> kinds_;
  uint64_t episodes_ = 0;
  size_t upgraded_ = 0;  // nodes of EpisodeConfig::upgrade_order
  std::optional<Duration> next_look_ = Duration();

  State state_ = State::kRecovering;
  Duration until_;    // when the state ends at the latest
  Duration changed_;  // when the last fault began or ended
  std::vector<Fault> open_;
  Target target_;
  Duration shortest_hold_;
  bool hit_leader_ = false;
  std::optional<Duration> elected_;  // when another node took over from the target
  bool wants_second_ = false;
  bool has_reported_leader_ = false;
  std::map<std::string, uint64_t> sent_at_change_;
  std::map<std::string, Duration> last_hit_;

  absl::flat_hash_map<uint64_t, uint32_t> lines_seen_;  // by the hash of a line's words; looked up only
  std::optional<std::string> logger_;                   // the node that has just written a rare line

  // Only valid during Look.
  Duration earliest_;
  std::vector<Fault> planned_;
};

}  // namespace gyre
