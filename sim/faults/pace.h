// Pace: the slow periods of a run. Clients slow down during such a period, and the run is longer by its time.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "sim/faults/episode_config.h"

namespace gyre {

class Pace {
 public:
  // Each period starts at the full rate, so a new one lets clients observe an event closely.
  void BeginSlowPeriod(Duration at) {
    EndSlowPeriod(at);
    slow_since_ = Change(at);
  }
  void EndSlowPeriod(Duration at) {
    if (slow_since_.has_value()) finished_ = finished_ + (Change(at) - *slow_since_);
    slow_since_.reset();
  }

  bool is_slow() const { return slow_since_.has_value(); }
  Duration ExtensionAt(Duration time) const {
    return finished_ + std::max(Duration(), time - slow_since_.value_or(time));
  }
  // For FaultOrders.
  std::vector<Duration> TakeChanges() { return std::exchange(changes_, {}); }

 private:
  Duration Change(Duration at) {
    last_change_ = std::max(last_change_, at);
    return changes_.emplace_back(last_change_);
  }

  std::optional<Duration> slow_since_;
  Duration finished_;
  Duration last_change_;
  std::vector<Duration> changes_;
};

}  // namespace gyre
