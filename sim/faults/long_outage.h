// LongOutage: decides how long an episode holds a fault that is meant to outlast production timeouts. Clients slow down
// meanwhile, and the run is extended by that time. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/faults/fault_scheduler.h"

namespace gyre {

// Ordinary episodes hold a fault for at most this long.
inline constexpr Duration kLongestOrdinaryHold = Seconds(30);

inline Duration LongestOutageOf(const EpisodeConfig& config) {
  return config.longest_outage > Duration() ? config.longest_outage : config.time_limit / 2;
}

class LongOutage {
 public:
  enum class Goal : uint8_t {
    kDrawnTime,  // a reaction ends the outage only sometimes, because later timeouts are of interest too
    kTakeover,
    kGivingUp,  // of a dependent: half of these last as long as allowed, and no reaction ends them
  };
  enum class Status : uint8_t { kHolding, kReacted, kOver };

  // The outage began at `begun`, and is held from `earliest` on. Appends to `pace_changes`.
  // REQUIRES: LongestOutageOf(config) > kLongestOrdinaryHold.
  LongOutage(Goal goal, const EpisodeConfig& config, const SystemView& view, Duration begun, Duration earliest,
             Draw& draw, std::vector<Duration>* pace_changes);

  // Any status but kHolding is final.
  Status Look(const SystemView& view, Duration earliest, Draw& draw, std::vector<Duration>* pace_changes);
  void End(Duration earliest, std::vector<Duration>* pace_changes);
  Duration next_look(Duration now) const;
  // The time that the finished slow periods have added to the run.
  Duration extension() const { return extension_; }

 private:
  const Goal goal_;
  const Duration begun_;
  Duration until_;
  uint64_t last_event_ = UINT64_MAX;
  std::optional<Duration> slow_since_;
  Duration extension_;
  uint64_t takeovers_;
  uint64_t other_signs_;
  Duration next_sign_;  // earlier signs are ignored, or a node with many kinds of log lines would keep clients fast
  uint64_t reactions_ = 0;
};

}  // namespace gyre
