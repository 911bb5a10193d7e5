// Servers: the nodes under test, seen from the event loop. Keeps what waits in each node's stdin, when it may run
// again and what it wrote that has not left yet; steps it; judges its lines; notices its death. Owned by the
// simulation. One thread.
//
// A node's alarm is the one thing that drives it: at the end of a step's busy time its output leaves; then, or when
// something arrives or its own deadline comes, it steps with all that has arrived.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/events/event_queue.h"
#include "sim/events/findings.h"
#include "sim/faults/nemesis.h"
#include "sim/init/restart_policy.h"
#include "sim/loop/assertions.h"
#include "sim/loop/container_engine.h"
#include "sim/loop/coverage.h"
#include "sim/loop/simulation_config.h"
#include "sim/loop/stall.h"
#include "sim/loop/traffic_watch.h"
#include "sim/loop/work_budget.h"
#include "sim/net/envelope.h"
#include "sim/net/packet_transit.h"
#include "sim/net/transit.h"
#include "sim/nodes/node.h"
#include "sim/nodes/node_clock.h"

namespace gyre {

class Servers {
 public:
  // Makes the nodes' endpoints, ids 0 to n - 1 in list order, then those of the others, which are stepped alike but get
  // no init. All pointers are borrowed.
  Servers(const SimulationConfig* config, std::vector<std::unique_ptr<Node>>* nodes, const SimulationHooks* hooks,
          EventQueue* queue, Transit* transit, PacketTransit* packet_transit, Findings* findings);

  // Starts all nodes of that role, except the driver. An error names the node.
  absl::Status Start(NodeRole role, Instant now);
  // Returns the driver's index. REQUIRES: the run has a driver.
  absl::StatusOr<uint32_t> StartDriver(Instant now);
  // Holds a server whose program is about to start, so that no two programs read the same time at their start.
  void StaggerStart(uint32_t node, Instant now);
  // The message that is the node's init: what arrives before it is held.
  void SetInit(uint32_t node, MessageId init) { servers_[node].init = init; }
  // The message of the slot has arrived at its destination, a node; the slot is given up.
  void Arrive(uint32_t slot, Instant now);
  // Packets have arrived at their destinations.
  void Receive(std::vector<Packet> packets, Instant now);
  // Takes a WakeNode event. True: the node died.
  bool Wake(uint32_t node, Instant now);
  // Makes the node take a step, although the simulation has delivered nothing.
  void CheckForInput(uint32_t node, Instant now);
  void EndAll(Instant now);

  // The faults of a node, which must be no service. Each returns false, and changes nothing, if the node is not in a
  // state for it. A killed node's unsent output is lost; messages for it are dropped until it starts again. One whose
  // machine loses power need not live. A crash within a step comes at the restart at the latest.
  bool End(uint32_t node, const Crash& crash, Instant now);
  // A killed node's next incarnation: init is to follow. What was sent to the node before is dropped when it arrives.
  // An error is the machine's and names the node.
  absl::StatusOr<bool> Restart(uint32_t node, Files files, Instant now);
  // The same of a node whose machine has no power.
  absl::StatusOr<bool> RestorePower(uint32_t node, Instant now);
  // A node that has left the cluster ends, and only starts again when it joins: on a new machine, with empty files.
  bool Remove(uint32_t node, Instant now);
  absl::StatusOr<bool> Join(uint32_t node, Instant now);
  void Alter(uint32_t node, absl::FunctionRef<std::vector<NodeFinding>(Machine&)> action, Instant now);
  // A graceful stop: whichever way the node ends within its grace period, that is not a finding. Then it is killed.
  bool Stop(uint32_t node, Successor successor, Instant now);
  bool IsStopped(uint32_t node) const { return servers_[node].successor.has_value(); }
  std::optional<Successor> successor(uint32_t node) const { return servers_[node].successor; }
  bool ResetConnections(uint32_t node, Instant now);
  // A paused node makes no step; what it was doing is done that much later, its timers are due as soon as it resumes.
  bool Pause(uint32_t node, Instant now);
  bool Resume(uint32_t node, Instant now);
  bool IsKilled(uint32_t node) const { return servers_[node].killed && !servers_[node].removed; }
  // These are as in Cluster.
  bool HasExcusedExit(uint32_t node) const { return servers_[node].has_excused_exit; }
  bool SignalProcess(uint32_t node, const ProcessFault& fault, Instant now);
  bool HasProcessFault(uint32_t node) const { return servers_[node].has_process_fault; }
  void EndProcessFault(uint32_t node) { servers_[node].has_process_fault = false; }
  // Whether it says that it leads, which its end takes back.
  bool leads(uint32_t node) const { return servers_[node].leads; }
  void SetLeads(uint32_t node, bool leads, Instant now) {
    servers_[node].leads = leads;
    if (leads && leader_listener_) leader_listener_(node, now);
  }
  void OnLeader(std::function<void(uint32_t node, Instant now)> listener) { leader_listener_ = std::move(listener); }
  // What is wrong with the machine stays so when the node starts again.
  bool SetClock(uint32_t node, const ClockError& error, Instant now);
  bool SlowDown(uint32_t node, int64_t times);

  // The containers of an engine. These are as in EngineSite. A null node of the list reserves a place for one.
  void Occupy(uint32_t node, const std::string& name, Node* program, Instant now);
  void Vacate(uint32_t node);
  absl::Status Boot(uint32_t node, Instant now);
  void Halt(uint32_t node, const std::string& death, Instant now);
  void Freeze(uint32_t node, bool is_frozen, Instant now);
  void WriteLine(uint32_t node, std::string line, Instant now);
  void LogOutput(uint32_t node, std::string_view bytes, Instant now);
  bool IsRemoved(uint32_t node) const { return servers_[node].removed; }
  int exit_status(uint32_t node) const { return servers_[node].exit_status; }
  struct EngineInput {
    enum class Kind : uint8_t { kPacket, kLine, kEnd, kRevived };
    Kind kind = Kind::kPacket;
    uint32_t node = 0;
    uint32_t incarnation = 0;
    std::string line = {};
    Packet packet = {};
  };
  // Has no effect for a node that the engine did not create.
  void TellEngine(EngineInput::Kind kind, uint32_t node, std::string line = "");
  std::vector<EngineInput> TakeEngineInputs() { return std::exchange(engine_inputs_, {}); }

  // Whether connections to the node are refused: its program is dead, and its machine has power.
  bool Refuses(uint32_t node) const { return !servers_[node].death.empty() && !servers_[node].off; }
  // No step so far has run beyond this time. A new event after it cannot change where a past step was cut off.
  Instant horizon() const { return horizon_; }
  void OnLog(std::function<void(uint32_t node, std::string_view bytes, Instant now)> listener) {
    log_listener_ = std::move(listener);
  }

  // The requests of `gyre-fault` since the last call, each with the node that awaits the response.
  std::vector<std::pair<Machine*, std::string>> TakeFaultRequests() { return std::exchange(fault_requests_, {}); }
  bool TakeEndOfRunnerStart() { return std::exchange(has_runner_started_, false); }

  // REQUIRES: the node is running, and is not a service. `is_last` is as for Machine::Inspect.
  NodeExamination Examine(uint32_t node, bool is_last, Instant now);
  // The facts of its last log lines; null if it has logged nothing.
  Json LogFacts(uint32_t node);
  const std::vector<RepeatedError>& Errors(uint32_t node) { return servers_[node].errors.Errors(); }
  // Adds findings about nodes that leave their input unread, spin or poll.
  void ReportHabits(Instant now);
  Json CycleFacts(const TrafficCycle& cycle) const;
  // A sentence without its period: the commonest message, or the place of the busiest node's loop.
  std::string DescribeWork() const;
  TrafficWatch& traffic() { return traffic_; }
  WorkBudget& budget() { return budget_; }

  const std::string& name(uint32_t node) const { return names_[node]; }
  bool IsRunning(uint32_t node) const { return death(node).empty() && !servers_[node].paused_at.has_value(); }
  uint32_t size() const { return static_cast<uint32_t>(servers_.size()); }
  NodeRole role(uint32_t node) const { return servers_[node].role; }
  // Of the servers under test, in list order.
  std::vector<NodeId> node_ids() const;
  // How the node died, "exit 3"; empty while it lives.
  const std::string& death(uint32_t node) const { return servers_[node].death; }
  NodeProgress progress(uint32_t node) const { return servers_[node].node->progress(); }
  // Whether it wrote a line that is a message; and what was wrong with the first that is none: facts, or null.
  bool has_sent(uint32_t node) const { return servers_[node].has_sent; }
  const Json& bad_line(uint32_t node) const { return servers_[node].bad_line; }
  // How often it was started again.
  uint32_t incarnation(uint32_t node) const { return servers_[node].incarnation; }
  // How often a fault was applied to the node: who waits for its answer gives up when that changes.
  uint32_t faults(uint32_t node) const { return servers_[node].faults; }
  // Facts, set when the run cannot go on: a step reached its wall limit.
  const std::optional<Json>& stuck() const { return stuck_; }
  // The pairs of messages that the servers under test took.
  const DeliveryPairs& pairs() const { return pairs_; }
  // While `follows_fault` holds, an exit under a restart policy is a warning, unless it is a crash.
  void ExcuseRestarts(std::function<bool()> follows_fault);
  bool HasExcusedRestart(uint32_t node) const { return servers_[node].has_excused_restart; }
  // The delay until a supervised node restarts, once after each excused exit.
  std::optional<Duration> TakeRestartDelay(uint32_t node) { return std::exchange(servers_[node].restart_delay, {}); }
  // The supervised nodes that have exited, and have not stayed up since.
  std::vector<uint32_t> UnstableNodes(Instant now) const;
  bool IsSupervised(uint32_t node) const { return servers_[node].policy.has_value(); }
  bool HasChildProcess(uint32_t node) { return death(node).empty() && MachineOf(node).HasChildProcess(); }
  const CrashSites* CrashSitesOf(uint32_t node) { return MachineOf(node).crash_sites(); }
  const Assertions& assertions() const { return assertions_; }
  // The clients that still run and have exchanged no message. A client that uses messages may run until the end, as a
  // node does.
  std::vector<uint32_t> UnfinishedTests() const;
  // Who sent the most messages, and how many: where to look when they go round and round.
  std::pair<std::string, uint64_t> BusiestSender() const;
  // The messages that are in flight, or that a running node has not read.
  uint64_t Backlog() const;

 private:
  struct Server {
    NodeRole role = NodeRole::kServer;
    Node* node = nullptr;
    AlarmId alarm;
    std::optional<MessageId> init;      // sent and not yet arrived
    bool initialised = false;           // init has arrived
    std::vector<Packet> late_packets;   // arrived during its last step: its kernel answers them when it has ended
    std::string death;
    bool killed = false;                // by a fault: it may start again
    bool has_sanitizer_report = false;
    bool has_excused_restart = false;   // the recovery check must then see it stay up
    bool has_excused_exit = false;      // then it counts as killed
    bool has_process_fault = false;
    std::optional<RestartPolicy> policy;  // of a supervised node; a container's init has its own
    std::optional<Duration> restart_delay;
    Instant started;
    Instant not_before;                  // of its next step
    std::optional<Successor> successor;  // from a graceful stop until its next start
    Instant kill_at = Instant::Max();   // the end of its grace period
    bool removed = false;               // by a fault, from the cluster
    bool off = false;                   // its machine has no power
    std::optional<Crash> crash;         // a fault ends it in a step to come
    uint32_t incarnation = 0;
    uint64_t first_ordinal = 0;         // of the messages that may reach this incarnation
    uint32_t faults = 0;                // applied so far
    std::optional<Instant> paused_at;
    bool leads = false;
    bool has_sent = false;              // a message; packets do not count
    Json bad_line;                      // facts of the first
    bool is_warned = false;             // of a line that was sent all the same
    bool greets = false;                // its last line on stdout was the greeting of an SDK
    NodeClock clock;
    ClockError clock_error;
    int64_t times_slower = 1;
    std::vector<uint32_t> inbox;        // slots, in order of arrival
    std::vector<uint32_t> held;         // slots that wait for init
    bool has_received = false;          // packets since its last step
    Instant busy_until;
    Instant wake_at = Instant::Max();   // the node's own deadline
    std::optional<StepResult> written;  // leaves at busy_until
    std::array<std::string, 3> last_lines;  // of stdout, the oldest first
    std::string log_tail;                   // of stderr
    ErrorLog errors;
    // A container of an engine. Its role is kService, because it speaks no protocol and its exit is not a finding.
    bool is_created = false;
    bool has_booted = false;
    bool is_frozen = false;
    int exit_status = 0;
    std::string halt_death;
    std::vector<std::string> engine_lines;  // for its stdin
  };

  // REQUIRES: the node is not a service.
  Machine& MachineOf(uint32_t node);
  absl::Status StartNode(uint32_t node, Files files, Instant now);
  void Arm(Server& server, Instant now);
  void Step(uint32_t node, Instant now);
  void Publish(uint32_t node, StepResult result, Instant now);
  void Receive(uint32_t node, std::vector<Packet> packets, Instant now);
  void Send(Packet packet, Instant now);
  void SendAll(std::vector<Packet> packets, Instant now);
  void PublishLine(uint32_t node, std::string_view line, Instant now);
  void Bury(uint32_t node, const NodeDeath& death, Instant now);
  void Kill(uint32_t node, bool loses_power, Instant now);
  void FinishCrash(uint32_t node, Instant now);
  void Down(uint32_t node, bool loses_power, Instant now);
  void Close(uint32_t node, std::string death, Instant now);
  void AddFinding(uint32_t node, NodeFinding finding, Instant now);
  void AddFindings(uint32_t node, std::vector<NodeFinding> findings, Instant now);
  // What it wrote beside its messages.
  void TakeLogs(uint32_t node, const StepResult& result, Instant now);
  void TakeSanitizerReport(uint32_t node, const std::string& text, Instant now);
  void Log(uint32_t node, std::string_view bytes, Instant now);
  void Record(JournalRecord::Kind kind, uint32_t node, std::string_view text, Instant now);

  const SimulationConfig* config_;
  const SimulationHooks* hooks_;
  EventQueue* queue_;
  Transit* transit_;
  PacketTransit* packet_transit_;
  Findings* findings_;
  EnvelopeReader reader_;
  std::vector<std::string> names_;  // of all
  std::vector<NodeId> ids_;         // of all
  std::vector<Server> servers_;
  DeliveryPairs pairs_;
  Assertions assertions_;
  TrafficWatch traffic_;
  WorkBudget budget_;
  std::vector<std::string> lines_;  // of the step under way; kept for their capacity
  std::unique_ptr<Node> vacant_;    // stands in for the containers that do not exist
  std::vector<EngineInput> engine_inputs_;
  std::optional<Json> stuck_;
  Instant horizon_;
  std::vector<std::pair<Machine*, std::string>> fault_requests_;
  bool has_runner_started_ = false;
  std::function<void(uint32_t, std::string_view, Instant)> log_listener_;
  std::function<void(uint32_t, Instant)> leader_listener_;
};

}  // namespace gyre
