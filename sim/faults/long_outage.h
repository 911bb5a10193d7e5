// LongOutage: decides how long an episode holds a fault that is meant to outlast production timeouts. Clients slow down
// meanwhile, and the run is extended by that time. One thread.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/faults/fault_scheduler.h"
#include "sim/faults/pace.h"

namespace gyre {

// Ordinary episodes hold a fault for at most this long.
inline constexpr Duration kLongestOrdinaryHold = Seconds(30);

inline Duration LongestOutageOf(const EpisodeConfig& config) {
  return config.longest_outage > Duration() ? config.longest_outage : config.time_limit / 2;
}

// The length of the plan's long entries. An hour for each node and kind would leave no time for other faults, and
// six minutes outlast the common timeout of five.
inline Duration PlannedOutageOf(const EpisodeConfig& config) {
  return config.longest_outage == kDefaultLongestOutage ? Seconds(360) : LongestOutageOf(config);
}

// A few seconds of CPU time.
inline constexpr int64_t kEventsOfCheapWait = 20'000;

class LongOutage {
 public:
  enum class Goal : uint8_t {
    kDrawnTime,  // a reaction ends the outage only sometimes, because later timeouts are of interest too
    kTakeover,
    kPlannedTime,
    kPlannedTimeIfCheap,
  };
  enum class Status : uint8_t { kHolding, kReacted, kOver, kTooExpensive };

  // The outage began at `begun`, and is held from `earliest` on. `pace` is borrowed.
  // REQUIRES: LongestOutageOf(config) > kLongestOrdinaryHold.
  LongOutage(Goal goal, const EpisodeConfig& config, const SystemView& view, Duration begun, Duration earliest,
             Draw& draw, Pace* pace);

  // Any status but kHolding is final.
  Status Look(const SystemView& view, Duration earliest, Draw& draw);
  Duration next_look(Duration now) const;

 private:
  bool IsTooExpensive(const SystemView& view);

  const Goal goal_;
  const Duration begun_;
  Duration until_;
  uint64_t last_event_ = UINT64_MAX;
  Pace* const pace_;
  // The cost of waiting is measured between checkpoints, whose distance from `begun_` doubles.
  Duration checkpoint_;
  std::vector<int64_t> events_;  // at each checkpoint
  uint64_t takeovers_;
  uint64_t other_signs_;
  Duration next_sign_;  // earlier signs are ignored, or a node with many kinds of log lines would keep clients fast
  uint64_t reactions_ = 0;
};

}  // namespace gyre
