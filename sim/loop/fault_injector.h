// FaultInjector: applies the faults of a run at their times, records them, and heals them. Owned by the simulation.
// One thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/clients/client_threads.h"
#include "sim/faults/episodes.h"
#include "sim/loop/harness.h"

namespace gyre {

// An action that a fault scheduled for later.
struct LaterAct {
  const Nemesis* nemesis;
  std::function<absl::Status(Cluster&)> act;
};
using LaterActs = std::multimap<Instant, LaterAct>;

class FaultInjector {
 public:
  // `nodes` are the names of the nodes that faults may affect. All pointers are borrowed.
  FaultInjector(const SimulationConfig* config, const std::vector<std::string>* nodes, JournalWriter* journal,
                EventQueue* queue, Transit* transit, Servers* servers, Harness* harness, ClientThreads* clients);

  // The main phase begins.
  void Start(Instant now);
  // These take the two kinds of ApplyFault events.
  void OnFault(Instant now);
  void OnLaterActs(Instant now);
  // Must be called after anything else that may have added a later act.
  void ArmLaterActs();
  // Lets the episode scheduler act between the event at `last` and the next one.
  void RunEpisodes(Instant last);

  // Applies a fault that a test has requested, or ends all faults if there is none. The fault stays out of the plan,
  // because the test requests it again in a replay.
  void OnRequest(std::optional<Fault> fault, Instant now);
  // Ends all faults, and skips those that would begin within `time`.
  void Suspend(Duration time, Instant now);
  // Ends all faults for good. Another call has an effect only after a request.
  void HealAll(Instant now);
  std::optional<Instant> healed_at() const { return healed_at_; }

  // Includes the faults that episodes have added.
  const std::vector<Fault>& plan() const { return plan_; }
  // The part of the plan whose time has come, and the requested faults.
  std::vector<Fault> Past() const;
  // The faults of nodes that had an effect, as Coverage names them.
  const std::set<std::string>& took_place() const { return took_place_; }
  // An error means that this machine could not apply a fault. The run must end.
  const absl::Status& status() const { return status_; }

 private:
  enum class Origin : uint8_t { kPlan, kRequest };
  void Apply(const Fault& given, Instant now, Origin origin = Origin::kPlan);
  void Arm(Instant now);
  SystemView ViewAt(Instant now) const;

  const SimulationConfig* config_;
  const std::vector<std::string>* nodes_;
  JournalWriter* journal_;
  EventQueue* queue_;
  Transit* transit_;
  Servers* servers_;
  Harness* harness_;
  ClientThreads* clients_;
  const AlarmId alarm_;
  const AlarmId later_alarm_;
  std::vector<Fault> plan_;
  size_t next_ = 0;
  std::vector<Fault> requested_;
  bool has_request_to_heal_ = false;
  Instant start_;
  std::optional<Episodes> episodes_;
  std::optional<Instant> healed_at_;
  LaterActs later_;
  std::set<std::string> took_place_;
  absl::Status status_;
};

}  // namespace gyre
