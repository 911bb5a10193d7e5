// The event loop. A run's life: every node starts and gets init from the harness (c0), then the workload's setup, and
// its opening if it has one; the main phase, with the faults of the plan; if the workload has a final phase, all is
// healed, a pause in which the system recovers, and then that; a wait for clients that are programs; the end.
#include "sim/simulation.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/client_threads.h"
#include "sim/envelope.h"
#include "sim/event_queue.h"
#include "sim/fault_plan.h"
#include "sim/harness.h"
#include "sim/packet_transit.h"
#include "sim/servers.h"
#include "sim/transit.h"

namespace gyre {
namespace {

constexpr uint64_t kProgressEvery = 4096;  // events

Instant current_virtual_time;

absl::Status CheckNames(const std::vector<std::string>& names) {
  absl::flat_hash_set<std::string> seen;
  for (const std::string& name : names) {
    if (name.empty()) return absl::InvalidArgumentError("a node's name is empty: give every node a name");
    if (IsClientName(name)) {
      return absl::InvalidArgumentError(absl::StrCat(
          "the node name \"", name, "\" is reserved: c0, c1, ... are the clients; choose another, such as n1"));
    }
    if (!seen.insert(name).second) {
      return absl::InvalidArgumentError(absl::StrCat("the node name \"", name, "\" is given twice: names must differ"));
    }
  }
  return absl::OkStatus();
}

// The nodes that are no services.
std::vector<std::string> ProgramsIn(const SimulationConfig& config) {
  std::vector<std::string> names = config.nodes;
  for (const NodeSpec& other : config.others) {
    if (other.role == NodeRole::kClient) names.push_back(other.name);
  }
  return names;
}

// Ids of the nodes that clients ask, of those of all nodes.
std::vector<NodeId> AskedOf(const SimulationConfig& config, const std::vector<NodeId>& nodes) {
  if (config.asked.empty()) return nodes;
  std::vector<NodeId> asked;
  for (size_t i = 0; i < config.nodes.size(); ++i) {
    const auto& names = config.asked;
    if (std::find(names.begin(), names.end(), config.nodes[i]) != names.end()) asked.push_back(nodes[i]);
  }
  return asked;
}

// What had happened when a finding made the run invalid.
struct Invalidation {
  Instant time;
  uint64_t messages = 0;
  uint64_t operations = 0;
};

// What a fault left to be done later.
struct LaterAct {
  const Nemesis* nemesis;
  std::function<absl::Status(Cluster&)> act;
};
using LaterActs = std::multimap<Instant, LaterAct>;

// What a fault acts on, at one instant.
class FaultTarget : public Cluster {
 public:
  FaultTarget(const std::vector<std::string>* nodes, Transit* transit, Servers* servers, Harness* harness,
              std::set<std::string>* took_place, LaterActs* later, const Nemesis* nemesis, Instant now)
      : nodes_(nodes),
        transit_(transit),
        servers_(servers),
        harness_(harness),
        took_place_(took_place),
        later_(later),
        nemesis_(nemesis),
        now_(now) {}

  const std::vector<std::string>& nodes() const override { return *nodes_; }
  bool End(uint32_t node, const Crash& crash) override { return servers_->End(node, crash, now_); }
  absl::StatusOr<bool> Start(uint32_t node, Files files) override {
    return Revived(node, servers_->Restart(node, files, now_));
  }
  absl::StatusOr<bool> RestorePower(uint32_t node) override {
    return Revived(node, servers_->RestorePower(node, now_));
  }
  bool AskToLeave(uint32_t node, std::function<absl::Status(Cluster&)> then) override {
    if (!servers_->death(node).empty() || servers_->role(node) != NodeRole::kServer) return false;
    harness_->AskToLeave(node, now_, [later = later_, nemesis = nemesis_, then = std::move(then)](Instant left) {
      later->emplace(left, LaterAct{nemesis, then});
    });
    return true;
  }
  bool IsLeaving(uint32_t node) override { return harness_->IsLeaving(node); }
  bool Remove(uint32_t node) override { return servers_->Remove(node, now_); }
  absl::StatusOr<bool> Join(uint32_t node) override {
    return Revived(node, servers_->Join(node, now_), /*joins=*/true);
  }
  void SetDiskFault(uint32_t node, DiskFault fault, uint64_t chance) override {
    servers_->SetDiskFault(node, fault, chance, now_);
  }
  bool IsEndedByDisk(uint32_t node) override { return servers_->IsEndedByDisk(node); }
  bool Pause(uint32_t node) override { return servers_->Pause(node, now_); }
  bool Resume(uint32_t node) override { return servers_->Resume(node, now_); }
  bool IsKilled(uint32_t node) override { return servers_->IsKilled(node); }
  bool Leads(uint32_t node) override { return servers_->leads(node); }
  bool SetClock(uint32_t node, const ClockError& error) override { return servers_->SetClock(node, error, now_); }
  bool SlowDown(uint32_t node, int64_t times) override { return servers_->SlowDown(node, times); }
  void Later(Duration wait, std::function<absl::Status(Cluster&)> act) override {
    later_->emplace(now_ + wait, LaterAct{nemesis_, std::move(act)});
  }
  Network& network() override { return transit_->network(); }
  const Roster& roster() override { return transit_->roster(); }
  void TookPlace(std::string name) override { took_place_->insert(std::move(name)); }

 private:
  absl::StatusOr<bool> Revived(uint32_t node, absl::StatusOr<bool> started, bool joins = false) {
    const bool needs_init = servers_->role(node) == NodeRole::kServer;
    if (started.ok() && *started && needs_init) harness_->Revive(node, joins, now_);
    return started;
  }

  const std::vector<std::string>* nodes_;
  Transit* transit_;
  Servers* servers_;
  Harness* harness_;
  std::set<std::string>* took_place_;
  LaterActs* later_;
  const Nemesis* nemesis_;
  Instant now_;
};

class Simulation {
 public:
  Simulation(const SimulationConfig& config, std::vector<std::unique_ptr<Node>>& nodes, SimulationLoad load,
             const SimulationHooks& hooks)
      : config_(config),
        hooks_(hooks),
        opening_generator_(std::move(load.opening)),
        final_generator_(std::move(load.final_generator)),
        converges_(load.converges),
        main_generator_(std::move(load.generator)),
        transit_(config.network, &hooks, &queue_),
        packet_transit_(&hooks, &queue_, &transit_),
        findings_(hooks.journal),
        servers_(&config, &nodes, &hooks, &queue_, &transit_, &packet_transit_, &findings_),
        harness_(&config, std::move(load.setup), &queue_, &transit_, &servers_, &findings_),
        clients_(&config, std::move(load.client), AskedOf(config, servers_.node_ids()), hooks.decisions, &queue_,
                 &transit_, &findings_),
        struck_(ProgramsIn(config)) {
    harness_.OnStopFaults([this](Duration time, Instant now) { HoldFaults(time, now); });
  }

  absl::StatusOr<SimulationResult> Run();

 private:
  enum class Phase : uint8_t { kInit, kSetup, kOpening, kMain, kRecovery, kFinal, kAwaitTests, kEnd };

  void Dispatch(Instant now, const Event& event);
  void Arrive(Instant now, uint32_t slot);
  void ArriveInFlow(Instant now, uint32_t flow);
  uint64_t sent() const { return transit_.sent() + packet_transit_.sent(); }
  void OnFault(Instant now);
  // Ends all faults, and leaves out those that would begin in this time.
  void HoldFaults(Duration time, Instant now);
  void OnLaterActs(Instant now);
  void Apply(const Fault& fault, Instant now);
  FaultTarget TargetOf(const Nemesis& nemesis, Instant now);
  void ArmLaterActs();
  void OnHarnessProgress(Instant now);
  void StartMain(Instant now);
  void OnClientsStep(Instant now);
  void AwaitTests(Instant now);
  void GiveUpTests(Instant now);
  void Enter(Phase phase, Instant now);
  void End(EndReason reason, Json facts, Instant now);
  void CheckBudgets(Instant now);
  bool IsStorm(Instant now) const;
  // Adds who sent the most.
  Json WithBusiestSender(Json facts) const;
  Json StormFacts() const;
  SimulationResult Result();

  const SimulationConfig& config_;
  const SimulationHooks& hooks_;
  GeneratorPtr opening_generator_;
  GeneratorPtr final_generator_;
  const bool converges_;
  GeneratorPtr main_generator_;
  EventQueue queue_;
  Transit transit_;
  PacketTransit packet_transit_;
  Findings findings_;
  Servers servers_;
  Harness harness_;
  ClientThreads clients_;

  Phase phase_ = Phase::kInit;
  AlarmId fault_alarm_ = queue_.MakeAlarm("nemesis", ApplyFault{});
  size_t next_fault_ = 0;
  AlarmId later_alarm_ = queue_.MakeAlarm("nemesis, later", ApplyFault{true});
  AlarmId tests_alarm_ = queue_.MakeAlarm("tests", StepClients{});
  Instant tests_deadline_ = Instant::Max();
  LaterActs later_;
  const std::vector<std::string> struck_;  // names of the nodes that faults may befall
  std::set<std::string> took_place_;       // faults of nodes, as Coverage names them
  Instant main_start_;
  Instant end_;
  EndReason reason_ = EndReason::kCompleted;
  Json end_facts_;
  absl::Status machine_;          // what it could not do
  uint64_t events_ = 0;
  Instant instant_;               // of the last event, and
  uint64_t events_at_instant_ = 0;  // how many there were at it

  std::optional<Invalidation> invalid_since_;
};

absl::StatusOr<SimulationResult> Simulation::Run() {
  Enter(Phase::kInit, Instant());
  transit_.network().BeginCalm();
  absl::Status started = servers_.Start(NodeRole::kServer, Instant());
  if (started.ok()) started = servers_.Start(NodeRole::kService, Instant());
  if (!started.ok()) {
    servers_.EndAll(Instant());
    return started;
  }
  harness_.SendInit(Instant());
  while (phase_ != Phase::kEnd) {
    // Clients have time-outs and phases have ends, so something always lies ahead.
    CHECK_THAT(!queue_.empty(), "the run waits for nothing");
    if (queue_.NextTime() > hooks_.until) {
      if (hooks_.at_until) hooks_.at_until();
      End(EndReason::kInterrupted, Json::ObjectOf({{"what", "until"}, {"until_ns", hooks_.until.ns()}}), hooks_.until);
      break;
    }
    const auto [now, event] = queue_.PopNext();
    current_virtual_time = now;
    ++events_;
    events_at_instant_ = now == instant_ ? events_at_instant_ + 1 : 1;
    instant_ = now;
    Dispatch(now, event);
    CheckBudgets(now);
    if (hooks_.progress && events_ % kProgressEvery == 0) {
      hooks_.progress({now, clients_.operations(), transit_.sent()});
    }
  }
  servers_.EndAll(end_);
  if (!machine_.ok()) return machine_;
  return Result();
}

void Simulation::Dispatch(Instant now, const Event& event) {
  struct Visitor {
    Simulation* simulation;
    Instant now;
    void operator()(const ApplyFault& fault) {
      if (fault.is_later) return simulation->OnLaterActs(now);
      simulation->OnFault(now);
    }
    void operator()(const Deliver& deliver) {
      if (deliver.is_flow) return simulation->ArriveInFlow(now, deliver.slot);
      simulation->Arrive(now, deliver.slot);
    }
    void operator()(const WakeNode& wake) {
      // A node that died will not answer.
      if (simulation->servers_.Wake(wake.node, now)) simulation->OnHarnessProgress(now);
    }
    void operator()(const TimeOut& timeout) {
      if (timeout.thread != kHarnessThread) return simulation->clients_.OnTimeout(timeout.thread, now);
      simulation->harness_.OnTimeout(now);
      simulation->OnHarnessProgress(now);
    }
    void operator()(const StepClients&) { simulation->OnClientsStep(now); }
  };
  std::visit(Visitor{this, now}, event);
  // Any event may have brought the report that the setup is complete.
  if (phase_ == Phase::kSetup && config_.setup_report > Duration()) OnHarnessProgress(now);
  if (phase_ == Phase::kAwaitTests && servers_.UnfinishedTests().empty()) End(EndReason::kCompleted, Json(), now);
}

void Simulation::Arrive(Instant now, uint32_t slot) {
  if (!transit_.Admit(slot, now)) return;
  const NodeId dest = transit_.at(slot).dest;
  if (dest.value() < servers_.size()) return servers_.Arrive(slot, now);
  transit_.Receive(slot, now);
  if (dest == harness_.endpoint()) {
    harness_.OnMessage(slot, now);
    ArmLaterActs();  // A node may have left.
    OnHarnessProgress(now);
  } else {
    clients_.OnMessage(slot, now);
  }
  transit_.Release(slot);
}

void Simulation::ArriveInFlow(Instant now, uint32_t flow) {
  servers_.Receive(packet_transit_.Advance(flow, now), now);
}

void Simulation::OnFault(Instant now) {
  Apply(config_.faults[next_fault_++], now);
  if (next_fault_ < config_.faults.size()) {
    queue_.SetAlarm(fault_alarm_, std::max(now, main_start_ + config_.faults[next_fault_].at));
  }
}

void Simulation::HoldFaults(Duration time, Instant now) {
  if (phase_ != Phase::kMain || config_.faults.empty()) return;
  const Duration since_start = now - main_start_;
  for (const Fault& heal : Healing(config_.faults, since_start)) Apply(heal, now);
  const auto& faults = config_.faults;
  while (next_fault_ < faults.size() && faults[next_fault_].at < since_start + time) ++next_fault_;
  if (next_fault_ == faults.size()) return queue_.ClearAlarm(fault_alarm_);
  queue_.SetAlarm(fault_alarm_, main_start_ + faults[next_fault_].at);
}

void Simulation::OnLaterActs(Instant now) {
  while (!later_.empty() && later_.begin()->first <= now && phase_ != Phase::kEnd) {
    const LaterAct next = std::move(later_.begin()->second);
    later_.erase(later_.begin());
    FaultTarget target = TargetOf(*next.nemesis, now);
    machine_ = next.act(target);
    if (!machine_.ok()) return End(EndReason::kCompleted, Json(), now);
  }
  ArmLaterActs();
}

void Simulation::ArmLaterActs() {
  if (later_.empty()) return queue_.ClearAlarm(later_alarm_);
  queue_.SetAlarm(later_alarm_, later_.begin()->first);
}

FaultTarget Simulation::TargetOf(const Nemesis& nemesis, Instant now) {
  return FaultTarget(&struck_, &transit_, &servers_, &harness_, &took_place_, &later_, &nemesis, now);
}

void Simulation::Apply(const Fault& fault, Instant now) {
  // Without the planned time, which counts from the main phase: the record has its own.
  Json applied = ToJson(fault);
  std::erase_if(applied.AsObject(), [](const auto& member) { return member.first == "at"; });
  const std::string text = applied.Dump();
  JournalRecord record;
  record.kind = JournalRecord::Kind::kFault;
  record.time = now;
  record.text = text;
  hooks_.journal->Append(record);
  const NemesisAct* act = FindNemesisAct(fault.f);
  CHECK_THAT(act != nullptr, fault.f);
  const Nemesis& nemesis = NemesisOf(*act);
  std::erase_if(later_, [&](const auto& later) { return later.second.nemesis == &nemesis; });
  FaultTarget target = TargetOf(nemesis, now);
  absl::StatusOr<NemesisRecord> done = act->apply(fault, target);
  ArmLaterActs();
  if (!done.ok()) {
    machine_ = done.status();
    return End(EndReason::kCompleted, Json(), now);
  }
  clients_.RecordNemesis(Atom(fault.f), std::move(done->asked), std::move(done->done), now);
}

void Simulation::OnHarnessProgress(Instant now) {
  if (phase_ > Phase::kSetup) return;
  switch (harness_.state()) {
    case Harness::State::kWaiting:
      return;
    case Harness::State::kFailed:
      return End(EndReason::kSetupFailed, harness_.failure(), now);
    case Harness::State::kDone:
      if (phase_ == Phase::kInit) {
        phase_ = Phase::kSetup;
        harness_.SendSetup(now);
        return OnHarnessProgress(now);  // there may be nothing to set up
      }
      if (opening_generator_ == nullptr) return StartMain(now);
      phase_ = Phase::kOpening;
      clients_.StartPhase(std::move(opening_generator_), now);
  }
}

void Simulation::StartMain(Instant now) {
  Enter(Phase::kMain, now);
  machine_ = servers_.Start(NodeRole::kClient, now);
  if (!machine_.ok()) End(EndReason::kCompleted, "", now);
}

void Simulation::OnClientsStep(Instant now) {
  if (now >= tests_deadline_) return GiveUpTests(now);
  if (phase_ == Phase::kAwaitTests) return;
  if (phase_ == Phase::kRecovery) Enter(Phase::kFinal, now);
  if (!clients_.Step(now)) return;
  if (phase_ == Phase::kOpening) return StartMain(now);
  if (phase_ == Phase::kMain && final_generator_ != nullptr) {
    Enter(Phase::kRecovery, now);
  } else {
    AwaitTests(now);
  }
}

void Simulation::AwaitTests(Instant now) {
  if (servers_.UnfinishedTests().empty()) return End(EndReason::kCompleted, Json(), now);
  const bool is_healed = phase_ == Phase::kFinal;
  phase_ = Phase::kAwaitTests;
  tests_deadline_ = now + config_.client_timeout;
  queue_.SetAlarm(tests_alarm_, tests_deadline_);
  if (is_healed) return;
  queue_.ClearAlarm(fault_alarm_);
  for (const Fault& heal : Healing(config_.faults, now - main_start_)) Apply(heal, now);
}

void Simulation::GiveUpTests(Instant now) {
  for (const uint32_t test : servers_.UnfinishedTests()) {
    RunFinding finding{now, struck_[test], "client-unfinished",
                       Json::ObjectOf({{"what", "client-unfinished"}, {"limit_ns", config_.client_timeout.ns()}}),
                       false};
    finding.casts_doubt = true;
    findings_.Add(NodeId(test), std::move(finding));
  }
  End(EndReason::kCompleted, Json(), now);
}

void Simulation::Enter(Phase phase, Instant now) {
  phase_ = phase;
  JournalRecord record;
  record.kind = JournalRecord::Kind::kPhase;
  record.time = now;
  switch (phase) {
    case Phase::kInit:
    case Phase::kSetup:
    case Phase::kOpening:
      record.text = "setup";
      break;
    case Phase::kMain:
      record.text = "main";
      main_start_ = now;
      transit_.network().EndCalm();
      clients_.StartPhase(std::move(main_generator_), now);
      if (!config_.faults.empty()) queue_.SetAlarm(fault_alarm_, now + config_.faults.front().at);
      break;
    case Phase::kRecovery:
      record.text = "recovery";
      queue_.ClearAlarm(fault_alarm_);
      for (const Fault& heal : Healing(config_.faults, now - main_start_)) Apply(heal, now);
      clients_.StartPhase(std::move(final_generator_),
                          converges_ || !config_.faults.empty() ? now + config_.recovery : now);
      break;
    case Phase::kFinal:
    case Phase::kAwaitTests:
      record.text = "final";
      break;
    case Phase::kEnd:
      record.text = "end";
      break;
  }
  hooks_.journal->Append(record);
}

void Simulation::End(EndReason reason, Json facts, Instant now) {
  if (phase_ == Phase::kEnd) return;
  reason_ = reason;
  end_facts_ = std::move(facts);
  end_ = now;
  Enter(Phase::kEnd, now);
}

// Whether the run may end early: it is invalid whatever follows, and its nodes send far more than any protocol needs. A
// run that may still be valid only ends at max_messages.
//
// What is allowed grows with the work there is: for each operation every node may send ten messages to every other, and
// it may send one every 100 us besides, as in heartbeats to a hundred others every 10 ms. A node that answers each
// message with several is busy all the time and sends several every 50 us.
bool Simulation::IsStorm(Instant now) const {
  constexpr uint64_t kAtLeast = 100'000;
  constexpr uint64_t kToEachOther = 10;
  constexpr uint64_t kNsForEachMessage = 100'000;
  if (!invalid_since_.has_value()) return false;
  const uint64_t sent = transit_.sent() - invalid_since_->messages;
  if (sent < kAtLeast) return false;
  const uint64_t nodes = config_.nodes.size();
  const uint64_t operations = clients_.operations() - invalid_since_->operations;
  const uint64_t ns = static_cast<uint64_t>((now - invalid_since_->time).ns());
  return sent - kAtLeast >= operations * nodes * nodes * kToEachOther + ns / kNsForEachMessage * nodes;
}

Json Simulation::WithBusiestSender(Json facts) const {
  const auto [name, count] = servers_.BusiestSender();
  facts.Set("busiest", name);
  facts.Set("most", count);
  return facts;
}

Json Simulation::StormFacts() const {
  const uint64_t sent = transit_.sent() - invalid_since_->messages;
  const uint64_t operations = clients_.operations() - invalid_since_->operations;
  Json facts = Json::ObjectOf({{"what", "storm"}, {"since_ns", invalid_since_->time.ns()}, {"sent", sent}});
  if (operations > 0) facts.Set("an_operation", sent / operations);
  return WithBusiestSender(std::move(facts));
}

void Simulation::CheckBudgets(Instant now) {
  if (!invalid_since_.has_value() && findings_.invalidated()) {
    invalid_since_ = {now, transit_.sent(), clients_.operations()};
  }
  if (hooks_.interrupted != nullptr && *hooks_.interrupted != 0) {
    End(EndReason::kInterrupted, Json::ObjectOf({{"what", "asked-to-end"}}), now);
  } else if (servers_.stuck().has_value()) {
    End(EndReason::kStuck, *servers_.stuck(), now);
  } else if (sent() >= config_.max_messages) {
    Json facts = Json::ObjectOf({{"what", "message-limit"}, {"sent", sent()}, {"at_ns", now.ns()}});
    End(EndReason::kMessageLimit, WithBusiestSender(std::move(facts)), now);
  } else if (IsStorm(now)) {
    End(EndReason::kMessageStorm, StormFacts(), now);
  } else if (events_at_instant_ >= config_.max_events_at_one_instant) {
    Json facts = Json::ObjectOf({{"what", "livelock"}, {"events", events_at_instant_}, {"at_ns", now.ns()}});
    End(EndReason::kLivelock, WithBusiestSender(std::move(facts)), now);
  }
}

SimulationResult Simulation::Result() {
  SimulationResult result;
  absl::StatusOr<History> history = History::Make(clients_.TakeOps());
  CHECK_THAT(history.ok(), history.status().ToString());
  result.history = *std::move(history);
  result.main_start = main_start_;
  result.setup_complete_at = servers_.assertions().setup_complete_at();
  result.end = end_;
  result.reason = reason_;
  result.end_facts = std::move(end_facts_);
  result.findings = findings_.Take(end_);
  result.net = transit_.stats();
  result.packets = packet_transit_.sent();
  took_place_.insert(transit_.network().acted().begin(), transit_.network().acted().end());
  result.coverage = {servers_.pairs().Sorted(), {took_place_.begin(), took_place_.end()},
                     servers_.assertions().Seen()};
  result.events = events_;
  result.roster = transit_.roster();
  DigestStream digest;
  for (const Digest& part : {hooks_.journal->digest(), result.history.digest()}) {
    digest.Add(part.high);
    digest.Add(part.low);
  }
  result.digest = digest.Get();
  return result;
}

}  // namespace

std::string_view ToString(EndReason reason) {
  switch (reason) {
    case EndReason::kCompleted:
      return "completed";
    case EndReason::kSetupFailed:
      return "setup-failed";
    case EndReason::kMessageLimit:
      return "message-limit";
    case EndReason::kMessageStorm:
      return "message-storm";
    case EndReason::kLivelock:
      return "livelock";
    case EndReason::kStuck:
      return "stuck";
    case EndReason::kInterrupted:
      return "interrupted";
  }
  CHECK(false);
}

Instant CurrentVirtualTime() { return current_virtual_time; }

absl::StatusOr<SimulationResult> Simulate(const SimulationConfig& config, std::vector<std::unique_ptr<Node>>& nodes,
                                          SimulationLoad load, const SimulationHooks& hooks) {
  CHECK(hooks.journal != nullptr && hooks.decisions != nullptr);
  CHECK(nodes.size() == config.nodes.size() + config.others.size() && !config.nodes.empty());
  CHECK(config.concurrency > 0 && load.generator != nullptr && load.client.make != nullptr);
  if (absl::Status names = CheckNames(config.nodes); !names.ok()) return names;
  return Simulation(config, nodes, std::move(load), hooks).Run();
}

}  // namespace gyre
