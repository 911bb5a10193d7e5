// FinalPhase: starts a workload's final operations after the system has had time to converge, and repeats them while
// their check fails. Owned by the simulation. One thread.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "sim/clients/client_threads.h"
#include "sim/loop/fault_injector.h"
#include "sim/loop/simulation.h"

namespace gyre {

class FinalPhase {
 public:
  // Takes the final operations out of `load`. The other pointers are borrowed.
  FinalPhase(const SimulationConfig* config, SimulationLoad* load, ClientThreads* clients, const FaultInjector* faults,
             Findings* findings);

  bool is_pending() const { return generator_ != nullptr; }
  // REQUIRES: is_pending(), and all faults were healed at `now`.
  void Start(Instant now);
  // Must be called when the final operations are complete. Returns whether they run again. `driver` gets the finding.
  bool Repeat(NodeId driver, Instant now);
  void AddTo(SimulationResult* result) const;

 private:
  void StartAt(GeneratorPtr generator, Instant at);

  const SimulationConfig& config_;
  ClientThreads& clients_;
  const FaultInjector& faults_;
  Findings& findings_;
  GeneratorPtr generator_;
  const std::function<GeneratorPtr(const std::vector<Op>&)> repeat_;
  const bool converges_;
  std::optional<Duration> wait_;  // as SimulationResult::final_wait
  bool has_repeated_ = false;
};

}  // namespace gyre
