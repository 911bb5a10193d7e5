// TrafficShaper: lets a workload aim delays and faults at single messages of its own operations. A replay asks the
// workload again, so these delays are not decisions, and these faults are not part of the plan. One thread.
#pragma once

#include <functional>
#include <string_view>

#include "absl/status/status.h"
#include "sim/net/transit_hooks.h"

namespace gyre {

class TrafficShaper {
 public:
  struct Controls {
    std::function<void(Instant at)> wake_generator;
    std::function<absl::Status(std::string_view request, Instant now)> request_fault;  // as for gyre-fault
    std::function<void(Instant now)> favor_pauses;                       // threads pause more often for a moment
    std::function<void(Duration delay, Instant now)> delay_clock_reads;  // of all servers; 0 ends that
  };

  virtual ~TrafficShaper() = default;
  // Called before the main phase.
  virtual void Attach(Controls controls) = 0;
  // Returns an extra delay. It may only use Controls::wake_generator.
  virtual Duration OnSend(const DataSend& send) = 0;
};

}  // namespace gyre
