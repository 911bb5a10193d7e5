// ClientThreads: the client side of a run. It asks the generator what to do, runs the operations on the clients,
// matches replies and time-outs, retires processes and writes the history, after Jepsen's interpreter: thread i
// begins as process i; an operation that ends as info retires its process, and the thread goes on as process
// + concurrency. Owned by the simulation. One thread.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "sim/clients/client.h"
#include "sim/clients/generator.h"
#include "sim/clients/service_watch.h"
#include "sim/events/event_queue.h"
#include "sim/events/findings.h"
#include "sim/net/transit.h"

namespace gyre {

class ClientThreads {
 public:
  // `servers` are the ids of the nodes that clients ask, in list order. All pointers are borrowed.
  ClientThreads(const std::vector<std::string>* nodes, uint32_t concurrency, uint32_t steady, ClientSpec spec,
                std::vector<NodeId> servers, Decisions* decisions, EventQueue* queue, Transit* transit,
                Findings* findings);

  // Lets `generator` decide from `at` on: a StepClients event comes then.
  void StartPhase(GeneratorPtr generator, Instant at);
  // The same, and the generator also gets the threads of surges.
  void StartMainPhase(GeneratorPtr generator, Instant at);
  // Asks the generator again at `at`, unless that happens earlier.
  void StepBy(Instant at) { queue_->SetAlarm(step_, std::min(at, queue_->TimeOf(step_))); }
  // Invokes no more operations in this phase.
  void Drain() { is_draining_ = true; }
  // Must be called before the main phase if the run may have slow periods.
  void AllowSlowPeriods() { context_.may_slow_down = true; }
  // Begins or ends a slow period, in which the gaps between operations grow with the time since its beginning.
  void ChangePace(Instant now);
  // The ids of the active faults that keep the clients idle. Meanwhile the operations of the generator are skipped.
  std::set<std::string>& idle_faults() { return idle_faults_; }
  // `id` is that of the fault. Returns false if all threads are steady.
  bool BeginSurge(const std::string& id, Instant now);
  void EndSurges(const std::set<std::string>& ids);
  // Takes a StepClients event. True: the phase is over, its generator exhausted and every operation completed.
  bool Step(Instant now);

  // The message of the slot has arrived at a client's endpoint and was recorded. What answers no request, or one that
  // was answered before, is a finding; what comes after the time-out is ignored.
  void OnMessage(uint32_t slot, Instant now);
  // The request of the thread was not answered in time.
  void OnTimeout(uint32_t thread, Instant now);

  // The message has reached a node that refuses connections. If it is a client's request, the request fails at once.
  void OnRefused(NodeId src, MessageId id, Instant now);

  // Like StartPhase, for the recovery check. No override can remove its operations.
  void StartProbes(GeneratorPtr generator, Instant at);
  ServiceWatch& watch() { return watch_; }
  // A packet of the driver of a workload program has reached that node, or data of that node has reached the driver.
  void OnDriverRequest(uint32_t node, Instant now) { driver_traffic_[node].request = now; }
  void OnDriverResponse(uint32_t node, Instant now) { driver_traffic_[node].response = now; }

  // An operation of the nemesis, begun and done at once.
  void RecordNemesis(Atom f, Json asked, Json done, Instant now);

  uint64_t operations() const { return operations_; }
  const std::vector<Op>& ops() const { return ops_; }
  std::vector<Op> TakeOps();

 private:
  struct Thread {
    uint32_t index = 0;
    ProcessId process;
    std::unique_ptr<Client> client;  // nullptr: the process has done nothing yet
    NodeId endpoint;                 // of `client`
    uint64_t next_msg_id = 1;        // of `client`
    bool busy = false;
    Op op;                           // the invocation under way
    Json request;                    // its last request, without msg_id
    uint64_t awaited = 0;            // the request's msg_id
    uint32_t requests = 0;           // of the operation so far
    bool asks_driver = false;        // and not its node
    MessageId sent;                  // the message of that request
    Instant due;                     // when an ordinary client would give up on it
    Duration patience;               // as in Emit
    absl::flat_hash_set<uint64_t> given_up;  // ids of requests of `client` that timed out; looked up only
    AlarmId timeout;
  };

  struct DriverTraffic {
    Instant request;
    Instant response;
  };

  Answer AnswerOf(const Thread& thread, const Op& op, Answer reported) const;
  void UseThreads(uint32_t count);
  GeneratorContext& Refresh(Instant now);
  Generated NextOperation(Instant now);
  void Dispatch(Emit emit, Instant now);
  void OpenClient(Thread& thread, Instant now);
  void Act(Thread& thread, ClientAction action, Instant now);
  void Unasked(Thread& thread, const Message& message, const Json& body, Instant now);
  void Blame(const Thread& thread, NodeId source, ReplyFault fault, Instant now);
  void SendRequest(Thread& thread, Rpc rpc, Instant now);
  void Complete(Thread& thread, Completion completion, Instant now);
  void Record(Op op, Instant now);

  const std::vector<std::string>* nodes_;  // names of all servers
  ClientSpec spec_;
  std::vector<NodeId> servers_;
  Decisions* decisions_;
  EventQueue* queue_;
  Transit* transit_;
  Findings* findings_;
  GeneratorPtr generator_;
  AlarmId step_;
  std::vector<Thread> threads_;
  std::vector<int32_t> thread_of_;  // by NodeId: the thread whose client it is, or -1
  uint32_t cursor_ = 0;             // where the search for a free thread begins
  GeneratorContext context_;
  std::vector<Op> ops_;
  uint64_t operations_ = 0;
  ServiceWatch watch_;
  std::map<uint32_t, DriverTraffic> driver_traffic_;  // the latest, by node
  bool is_probing_ = false;
  bool is_draining_ = false;
  std::set<std::string> idle_faults_;
  std::set<std::string> surges_;
  std::optional<Instant> slow_since_;
  Duration slow_time_;   // of finished slow periods
  Instant not_before_;  // for the next operation of a slow period
};

}  // namespace gyre
