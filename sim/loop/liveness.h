// Liveness: reports the outages that the recovery check has found (sim/clients/recovery.h), explains each with a cause,
// and warns about what did not work in a run that passes. The simulation owns it, and runs the phases of that check.
// One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/clients/recovery.h"
#include "sim/clients/service_watch.h"
#include "sim/events/findings.h"
#include "sim/loop/fault_injector.h"
#include "sim/loop/harness.h"
#include "sim/loop/servers.h"
#include "sim/loop/stall.h"

namespace gyre {

class Liveness {
 public:
  // `nodes` are the names of all programs. All pointers are borrowed.
  Liveness(const SimulationConfig* config, const std::vector<std::string>* nodes, Servers* servers,
           const Harness* harness, ServiceWatch* watch, FaultInjector* faults, Findings* findings);

  void BeginMainPhase(Instant now) { main_start_ = now; }
  const RecoveryWatch& recovery() const { return recovery_; }
  // The services whose health belongs to the recovery check.
  std::vector<uint32_t> WatchedServices() const;
  // Whether a server has not responded to its last request.
  bool HasIgnoredRequest() const;

  // Call during the recovery check. True if the cause of an outage makes it useless to wait any longer.
  bool IsCauseEvident(Instant now);
  // The same after a user's test has ended. False while a server that has ignored a request looks
  // stalled, but may still recover.
  bool AreServersSettled(Instant now);
  // Ends the recovery check. With `is_test_unfinished`, a user's test has not exited in time. Returns false if the run
  // had already failed, or if a node got no probe.
  bool ReportRecovery(bool is_test_unfinished, Instant now);
  // For a run without the recovery check: if operations have stopped working, their cause is a warning.
  void ReportStall(Instant now);
  void AddWarnings(Instant now);

 private:
  // The operations in a row that had the same outcome, while no fault was active.
  struct Streak {
    bool is_served = false;
    uint64_t count = 0;
    Instant begin;
    Instant end;
    bool IsLong() const;
  };

  const std::vector<std::string>& asked() const { return config_.asked.empty() ? config_.nodes : config_.asked; }
  bool has_faults() const { return faults_.calm_since() != Instant(); }
  bool IgnoresRequest(uint32_t node) const;
  bool HasHealthCheck(uint32_t node) const;
  void OnAttempt(const Attempt& attempt);
  void Examine(bool is_last, Instant now);
  bool IsEvident(const std::optional<Stall>& stall, Instant now) const;
  // An empty `node` stands for any node. REQUIRES: the nodes were examined.
  std::optional<Stall> StallOf(const std::string& node, Instant served, Instant now) const;
  std::optional<Stall> StallOf(const Outage& outage, Instant now) const;
  std::vector<Outage> ReportedOutages() const;
  std::optional<Stall> StallOfIgnoringServer() const;
  RecoveryCheck CheckAt(Instant now) const;
  void AddOutage(RunFinding finding, const std::optional<Stall>& stall, Instant served);
  void Add(RunFinding finding);

  const SimulationConfig& config_;
  const std::vector<std::string>& nodes_;
  Servers& servers_;
  const Harness& harness_;
  ServiceWatch& watch_;
  FaultInjector& faults_;
  Findings& findings_;
  RecoveryWatch recovery_;
  Instant main_start_;
  std::map<uint32_t, NodeExamination> first_examinations_;  // by node
  std::map<uint32_t, NodeExamination> examinations_;        // the last ones
  std::optional<Instant> check_start_;
  Instant next_examination_;
  bool has_cause_ = false;
  bool has_stalled_server_ = false;           // at the last call of AreServersSettled
  std::map<std::string, uint64_t> timeouts_;  // by node: in a row, of operations without a fault
  Streak streak_;
  Streak earlier_streak_;
  Json relapse_;  // facts, or null
};

}  // namespace gyre
