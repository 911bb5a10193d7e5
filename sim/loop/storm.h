// StormWatch: ends a run long before its budget of work if a cycle of messages does harm. The simulation owns it. One
// thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/clients/service_watch.h"
#include "sim/events/findings.h"
#include "sim/loop/fault_injector.h"
#include "sim/loop/servers.h"

namespace gyre {

class StormWatch {
 public:
  enum class Harm : uint8_t { kNone, kMultiplies, kGrows, kTimesOut };

  // All pointers are borrowed.
  StormWatch(Servers* servers, ServiceWatch* watch, FaultInjector* faults, Findings* findings);

  void BeginMainPhase(Instant now) { main_start_ = now; }
  bool IsStorm(Instant now) const;
  // Without `has_clients`, only kMultiplies is possible. This may suspend the faults. REQUIRES: IsStorm(now).
  Harm FindHarm(bool has_clients, uint64_t servers, Instant now);
  // Adds a finding that makes the run invalid. REQUIRES: IsStorm(now).
  void Report(Harm harm, Instant now);
  // Call at the end of a run. Warns about a cycle that did no harm.
  void AddWarning(Instant now);

 private:
  void OnAttempt(const Attempt& attempt);
  bool OutweighsLoad(const TrafficCycle& cycle) const;

  Servers& servers_;
  const ServiceWatch& watch_;
  FaultInjector& faults_;
  Findings& findings_;
  Instant main_start_;
  std::optional<Instant> harmful_since_;  // the start of the last cycle during which an operation timed out
  std::string victim_;                    // the kind of such an operation, if no fault explains its timeout
  bool has_suspended_faults_ = false;
};

}  // namespace gyre
