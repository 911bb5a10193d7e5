// Harness: the client c0, which sends init and the workload's setup before the test begins, to all nodes at once, and
// to each node that starts again, and judges the answers. Owned by the simulation. One thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/events/event_queue.h"
#include "sim/loop/servers.h"
#include "sim/loop/simulation_config.h"
#include "sim/net/transit.h"

namespace gyre {

class Harness {
 public:
  enum class State : uint8_t { kWaiting, kDone, kFailed };

  // All pointers are borrowed.
  Harness(const SimulationConfig* config, std::vector<SetupRequest> setup, EventQueue* queue, Transit* transit,
          Servers* servers, Findings* findings);

  NodeId endpoint() const { return endpoint_; }
  // Called when a program asks that no fault strikes for so long: {"type": "stop_faults", "seconds": 10}. Once it has
  // returned the node is told {"type": "faults_stopped"}.
  void OnStopFaults(std::function<void(Duration, Instant)> stop) { stop_faults_ = std::move(stop); }
  // A service's main program that stops the faults then checks that the system recovers. Returns the nodes whose check
  // may still run: the program has not exited, and its quiet period has not ended. Each comes with the end of that
  // period.
  std::vector<std::pair<uint32_t, Instant>> OpenChecks(Instant now) const;
  // Later requests open no check, so a program that stops the faults in a loop does not keep the run alive.
  void CloseChecks() { takes_checks_ = false; }
  // Each begins a new round of requests, and its time-out.
  void SendInit(Instant now);
  void SendSetup(Instant now);
  // The last round: starts the driver of a workload program, and sends it init.
  absl::Status StartDriver(Instant now);
  bool has_driver_to_start() const { return !config_->driver.empty() && !has_started_driver_; }
  // Init, and then the setup, of a node that has started again. One that does not answer is found at fault, unless
  // another fault befell it meanwhile. Init says whether it `joins` the cluster. REQUIRES: the rounds of all are over.
  void Revive(uint32_t node, bool joins, Instant now);
  // Asks a node to leave the cluster, unless it has been asked, and calls `then` when it has left, at that time.
  // REQUIRES: the same.
  void AskToLeave(uint32_t node, Instant now, std::function<void(Instant)> then);
  bool IsLeaving(uint32_t node) const;
  // Whether the node has restarted, and has not yet answered init and the setup.
  bool IsReviving(uint32_t node) const;
  // Asks a container to repeat its health check until the check passes, for up to `limit`.
  void CheckHealth(uint32_t node, Duration limit, Instant now);
  bool awaits_health() const;
  // The nodes whose check kept failing, each with the last output of the check.
  std::vector<std::pair<uint32_t, Json>> Unhealthy() const;
  // The message of the slot has arrived for the harness. What answers none of its requests is ignored, unless it is
  // {"type": "leads"} or {"type": "follows"}: the node says whether it leads.
  void OnMessage(uint32_t slot, Instant now);
  void OnTimeout(Instant now);

  // Of this round. A failure is only stated when no answer is awaited any more, so that the others' are seen.
  State state() const;
  // Who did not answer what, and why: facts. REQUIRES: failed.
  Json failure() const;

 private:
  struct Request {
    uint32_t node = 0;
    uint64_t msg_id = 0;        // 0: not sent yet, as it waits for others
    std::string type = {};
    std::string expect = {};
    bool answered = false;
    std::string wrong = {};  // what was wrong with the answer
    Json stray = {};         // a reply that came and names another request, or none: facts
    Json why = {};           // the text of an error that answered it
  };
  // A node that was started again, until it has answered all.
  struct Revival {
    uint32_t node = 0;
    uint32_t faults = 0;  // of the node, when it was started
    Instant deadline;
    std::vector<Request> requests;
  };
  // A node that was asked to leave the cluster, until it answers.
  struct Leaving {
    Request request;
    uint32_t incarnation = 0;  // of the node, which was asked
    std::function<void(Instant)> then;
  };
  Request Send(uint32_t node, const Json& body, std::string expect, Instant now);
  Request SendInit(uint32_t node, bool joins, Instant now);
  // Those of the workload's setup that are for the node.
  void SendSetup(uint32_t node, std::vector<Request>* requests, Instant now);
  void BeginRound(Instant now);
  // Sends those of the setup that wait for no other any more.
  void SendNext(Instant now);
  // Whether the setup sends its init, after others.
  bool IsLate(uint32_t node) const;
  void RepeatRound(uint32_t node, Instant now);  // for a node that has restarted before it was ready
  bool Awaited(const Request& request) const;
  void OnNews(NodeId src, const Json& body, Instant now);
  // A reply that answers no request of the node: notes it with the one that it was probably meant for.
  void OnStray(NodeId src, const Json& body, std::string_view text);
  // Why a node did not pass the round: facts.
  // Only containers are asked to say when they are ready.
  Json WhyUnready(const Request& request) const;
  Json FailureOf(const Request& request) const;
  // REQUIRES: the node lives and has not answered.
  Json WhyNoAnswer(const Request& request) const;
  void OnRevivalMessage(Revival& revival, const Request& request, Instant now);
  void Blame(const Revival& revival, const Request& request, Instant now);
  void OnLeaveAnswered(const Leaving& leaving, const Json& answer, Instant now);
  void ArmRevivals(Instant now);

  const SimulationConfig* config_;
  std::vector<SetupRequest> setup_;
  EventQueue* queue_;
  Transit* transit_;
  Servers* servers_;
  Findings* findings_;
  NodeId endpoint_;
  AlarmId timeout_;
  bool timed_out_ = false;
  bool has_started_driver_ = false;
  std::function<void(Duration, Instant)> stop_faults_;
  bool sets_up_ = false;        // the round is that of the setup
  bool awaits_report_ = false;  // that the setup is complete
  uint64_t next_msg_id_ = 1;
  std::vector<Request> requests_;
  std::vector<Revival> revivals_;  // one a node at most
  std::vector<Leaving> leaving_;   // the same
  std::vector<Request> health_checks_;
  struct FinalCheck {
    uint32_t incarnation = 0;
    Instant until;
  };
  std::map<uint32_t, FinalCheck> final_checks_;  // by node
  bool takes_checks_ = true;
};

}  // namespace gyre
