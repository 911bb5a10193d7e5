// The event loop. A run's life: every node starts and gets init from the harness (c0), then the workload's setup, and
// its opening if it has one; the main phase, with the faults of the plan; if the workload has a final phase, all is
// healed, a pause in which the system recovers, and then that, repeated while its check fails; a wait for clients that
// are programs; the recovery check (sim/clients/recovery.h); the end. A crash cancels the pause and the final phase.
#include "sim/loop/simulation.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/clients/client_threads.h"
#include "sim/clients/recovery.h"
#include "sim/events/event_queue.h"
#include "sim/loop/director.h"
#include "sim/loop/engine_link.h"
#include "sim/loop/failure_watch.h"
#include "sim/loop/fault_injector.h"
#include "sim/loop/final_phase.h"
#include "sim/loop/harness.h"
#include "sim/loop/liveness.h"
#include "sim/loop/node_names.h"
#include "sim/loop/servers.h"
#include "sim/loop/storm.h"
#include "sim/net/envelope.h"
#include "sim/net/packet_transit.h"
#include "sim/net/transit.h"

namespace gyre {
namespace {

constexpr uint64_t kProgressEvery = 4096;  // events
// Progress names the busiest work of a run that has spent this part of its budget.
constexpr uint64_t kSlowShareOfBudget = 50;

Instant current_virtual_time;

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

class Simulation {
 public:
  Simulation(const SimulationConfig& config, std::vector<std::unique_ptr<Node>>& nodes, SimulationLoad load,
             const SimulationHooks& hooks)
      : config_(config),
        hooks_(hooks),
        opening_generator_(std::move(load.opening)),
        main_generator_(std::move(load.generator)),
        probes_(std::move(load.probes)),
        probe_plan_{.per_node = load.probes_per_node, .is_per_client = load.client.must_recover, .deadline = {}},
        transit_(config.network, &hooks, &queue_),
        packet_transit_(&hooks, &queue_, &transit_),
        findings_(hooks.journal),
        servers_(&config, &nodes, &hooks, &queue_, &transit_, &packet_transit_, &findings_),
        harness_(&config, std::move(load.setup), &queue_, &transit_, &servers_, &findings_),
        clients_(&config.nodes, config.concurrency, config.steady, std::move(load.client),
                 AskedOf(config, servers_.node_ids()), hooks.decisions, &queue_, &transit_, &findings_),
        struck_(ProgramsIn(config)),
        faults_(&config, &struck_, &hooks, &queue_, &transit_, &packet_transit_, &servers_, &harness_, &clients_),
        final_(&config, &load, &clients_, &faults_, &findings_),
        liveness_(&config, &struck_, &servers_, &harness_, &clients_.watch(), &faults_, &findings_),
        storm_(&servers_, &clients_.watch(), &faults_, &findings_) {
    harness_.OnStopFaults([this](Duration time, Instant now) {
      if (phase_ == Phase::kMain) faults_.Suspend(time, now);
    });
    servers_.ExcuseRestarts([this] { return config_.recover_within > Duration() && !faults_.Past().empty(); });
    if (load.shaper != nullptr) faults_.Attach(load.shaper);
    if (hooks.engine == nullptr) return;
    engine_.emplace(&config, &hooks, &struck_, &queue_, &transit_, &packet_transit_, &servers_, &faults_);
  }

  absl::StatusOr<SimulationResult> Run();

 private:
  enum class Phase : uint8_t { kInit, kSetup, kOpening, kMain, kRecovery, kFinal, kAwaitTests, kProbe, kHealth, kEnd };

  void ServeLive();
  void Direct(Instant earliest);
  void Dispatch(Instant now, const Event& event);
  void Arrive(Instant now, uint32_t slot);
  void ArriveInFlow(Instant now, uint32_t flow);
  uint64_t sent() const { return transit_.sent() + packet_transit_.sent(); }
  absl::Status OnFaultRequest(std::string_view text, Instant now);
  void OnHarnessProgress(Instant now);
  bool CallHook(const std::function<absl::Status()>& hook, Instant now);
  void StartMain(Instant now);
  void OnClientsStep(Instant now);
  void CancelFinalPhase(Instant now);
  void AwaitTests(Instant now);
  void ContinueAwaiting(Instant now);
  void GiveUpTests(Instant now);
  void CheckRecovery(Instant now);
  void CheckHealth(Instant now);
  void ContinueHealthCheck(Instant now);
  void ReportRecovery(Instant now);
  void Enter(Phase phase, Instant now);
  void End(EndReason reason, Json facts, Instant now);
  void CheckBudgets(Instant now);
  void CheckWork(Instant now);
  void EndAtLimit(EndReason reason, Json facts, Instant now);
  void ReportProgress(Instant now);
  SimulationResult Result();

  const SimulationConfig& config_;
  const SimulationHooks& hooks_;
  GeneratorPtr opening_generator_;
  GeneratorPtr main_generator_;
  const std::shared_ptr<Generator> probes_;
  ProbePlan probe_plan_;
  EventQueue queue_;
  Transit transit_;
  PacketTransit packet_transit_;
  Findings findings_;
  Servers servers_;
  Harness harness_;
  ClientThreads clients_;
  std::vector<std::string> struck_;  // names of the nodes that faults may affect
  const int64_t driver_ =            // its index in that list
      config_.driver.empty() ? -1 : std::ranges::find(struck_, config_.driver) - struck_.begin();
  FaultInjector faults_;
  FinalPhase final_;
  Liveness liveness_;
  StormWatch storm_;
  std::optional<EngineLink> engine_;
  FailureWatch failure_{hooks_.is_invalid_prefix};

  Phase phase_ = Phase::kInit;
  bool skips_final_ = false;
  bool has_checked_recovery_ = false;
  std::optional<NetStats> net_before_probes_;
  AlarmId tests_alarm_ = queue_.MakeAlarm("tests", StepClients{});
  Instant tests_deadline_ = Instant::Max();
  Instant main_start_;
  Instant end_;
  EndReason reason_ = EndReason::kCompleted;
  Json end_facts_;
  absl::Status machine_;          // what it could not do
  uint64_t events_ = 0;
  Instant instant_;               // of the last event, and
  uint64_t events_at_instant_ = 0;  // how many there were at it

  std::optional<Instant> invalid_since_;  // when a finding made the run invalid
  bool has_storm_finding_ = false;
};

absl::StatusOr<SimulationResult> Simulation::Run() {
  Enter(Phase::kInit, Instant());
  transit_.network().BeginCalm();
  transit_.network().SetLossless(config_.lossless);
  absl::Status started = servers_.Start(NodeRole::kServer, Instant());
  if (started.ok()) started = servers_.Start(NodeRole::kService, Instant());
  if (!started.ok()) {
    servers_.EndAll(Instant());
    return started;
  }
  harness_.SendInit(Instant());
  while (phase_ != Phase::kEnd) {
    if (phase_ == Phase::kMain) faults_.RunScheduler(instant_);
    if (phase_ == Phase::kMain && hooks_.director) Direct(std::max(instant_, servers_.horizon()) + Nanoseconds(1));
    // Clients have time-outs and phases have ends, so something always lies ahead.
    CHECK_THAT(!queue_.empty(), "the run waits for nothing");
    if (queue_.NextTime() > hooks_.until) {
      if (hooks_.at_until) hooks_.at_until();
      if (hooks_.is_live) ServeLive();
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
    if (events_ % kProgressEvery == 0) ReportProgress(now);
  }
  if (!has_storm_finding_) liveness_.AddWarnings(end_);
  storm_.AddWarning(end_);
  servers_.EndAll(end_);
  if (!machine_.ok()) return machine_;
  return Result();
}

void Simulation::Direct(Instant earliest) {
  const Director::Orders orders = hooks_.director->Look(queue_.NextTime() - main_start_, earliest - main_start_);
  if (!orders.faults.empty()) faults_.AddToPlan(orders.faults, instant_);
  if (orders.wakes_clients.has_value()) clients_.StepBy(main_start_ + *orders.wakes_clients);
}

void Simulation::ServeLive() {
  const auto node = static_cast<uint32_t>(std::ranges::find(struck_, hooks_.live_node) - struck_.begin());
  for (Instant tick = hooks_.until; hooks_.is_live(); tick = tick + Milliseconds(1)) {
    servers_.CheckForInput(node, tick);
    while (!queue_.empty() && queue_.NextTime() <= tick + Milliseconds(1)) {
      const auto [now, event] = queue_.PopNext();
      if (const auto* wake = std::get_if<WakeNode>(&event)) servers_.Wake(wake->node, now);
      const auto* deliver = std::get_if<Deliver>(&event);
      if (deliver != nullptr && deliver->is_flow) ArriveInFlow(now, deliver->slot);
      if (deliver != nullptr && !deliver->is_flow && transit_.at(deliver->slot).dest.value() < servers_.size()) {
        Arrive(now, deliver->slot);
      }
      if (engine_.has_value()) engine_->Run(now);
    }
  }
}

void Simulation::Dispatch(Instant now, const Event& event) {
  struct Visitor {
    Simulation* simulation;
    Instant now;
    void operator()(const ApplyFault& fault) { simulation->faults_.OnEvent(fault, now); }
    void operator()(const Deliver& deliver) {
      if (deliver.is_flow) return simulation->ArriveInFlow(now, deliver.slot);
      simulation->Arrive(now, deliver.slot);
    }
    void operator()(const WakeNode& wake) {
      if (simulation->servers_.Wake(wake.node, now)) {
        simulation->faults_.RestartIfSupervised(wake.node, now);
        simulation->OnHarnessProgress(now);  // a node that died will not answer
      }
      simulation->packet_transit_.hang_ups().OnEvent(wake.node);
    }
    void operator()(const TimeOut& timeout) {
      if (timeout.thread != kHarnessThread) return simulation->clients_.OnTimeout(timeout.thread, now);
      simulation->harness_.OnTimeout(now);
      simulation->OnHarnessProgress(now);
    }
    void operator()(const StepClients&) { simulation->OnClientsStep(now); }
  };
  std::visit(Visitor{this, now}, event);
  if (servers_.TakeEndOfRunnerStart() && !CallHook(hooks_.after_runner_start, now)) return;
  servers_.Receive(packet_transit_.SendHangUps(now), now);
  for (const auto& [machine, text] : servers_.TakeFaultRequests()) {
    machine->AnswerFaultRequest(std::string(OnFaultRequest(text, now).message()));
  }
  if (engine_.has_value()) engine_->Run(now);
  if (!faults_.status().ok()) {
    machine_ = faults_.status();
    return End(EndReason::kCompleted, Json(), now);
  }
  // Any event may have brought the report that the setup is complete.
  if (phase_ == Phase::kSetup && config_.setup_report > Duration()) OnHarnessProgress(now);
  const bool is_ending = phase_ == Phase::kRecovery || phase_ == Phase::kFinal;
  if (is_ending && findings_.has_crash() && !skips_final_) CancelFinalPhase(now);
  if (phase_ == Phase::kAwaitTests) ContinueAwaiting(now);
  if (phase_ == Phase::kProbe && findings_.has_crash()) clients_.Drain();
  if (phase_ == Phase::kHealth) ContinueHealthCheck(now);
}

absl::Status Simulation::OnFaultRequest(std::string_view text, Instant now) {
  if (phase_ <= Phase::kSetup || phase_ == Phase::kEnd || !hooks_.parse_fault_request) {
    return absl::FailedPreconditionError("the setup is not complete; inject faults from a test.");
  }
  absl::StatusOr<std::optional<Fault>> fault = hooks_.parse_fault_request(text);
  if (!fault.ok()) return fault.status();
  faults_.OnRequest(*std::move(fault), now);
  return absl::OkStatus();
}

void Simulation::Arrive(Instant now, uint32_t slot) {
  if (!transit_.Admit(slot, now)) return;
  const NodeId dest = transit_.at(slot).dest;
  if (dest.value() < servers_.size()) {
    const NodeId src = transit_.at(slot).src;
    const MessageId id = transit_.at(slot).id;
    servers_.Arrive(slot, now);
    if (config_.refuses_when_down && servers_.Refuses(dest.value())) clients_.OnRefused(src, id, now);
    return;
  }
  transit_.Receive(slot, now);
  if (dest == harness_.endpoint()) {
    harness_.OnMessage(slot, now);
    faults_.ArmLaterActs();  // A node may have left.
    OnHarnessProgress(now);
  } else {
    clients_.OnMessage(slot, now);
  }
  transit_.Release(slot);
}

void Simulation::ArriveInFlow(Instant now, uint32_t flow) {
  std::vector<Packet> packets = packet_transit_.Advance(flow, now);
  for (const Packet& packet : packets) {
    // A datagram without ports is an ICMP error.
    const bool has_data = !packet.bytes.empty() && packet.dest_port != 0;
    if (packet.src == driver_) clients_.OnDriverRequest(packet.dest, now);
    if (packet.dest == driver_ && has_data) clients_.OnDriverResponse(packet.src, now);
  }
  servers_.Receive(std::move(packets), now);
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
      if (harness_.has_driver_to_start()) {
        machine_ = harness_.StartDriver(now);
        if (!machine_.ok()) End(EndReason::kCompleted, Json(), now);
        return;
      }
      if (!CallHook(hooks_.after_setup, now)) return;
      if (opening_generator_ == nullptr) return StartMain(now);
      phase_ = Phase::kOpening;
      clients_.StartPhase(std::move(opening_generator_), now);
  }
}

// Returns false if the hook has ended the run.
bool Simulation::CallHook(const std::function<absl::Status()>& hook, Instant now) {
  if (hook) machine_.Update(hook());
  if (!machine_.ok()) End(EndReason::kCompleted, Json(), now);
  return machine_.ok();
}

void Simulation::StartMain(Instant now) {
  if (!CallHook(hooks_.before_main, now)) return;
  Enter(Phase::kMain, now);
  machine_ = servers_.Start(NodeRole::kClient, now);
  if (!machine_.ok()) End(EndReason::kCompleted, "", now);
}

void Simulation::OnClientsStep(Instant now) {
  if (now >= tests_deadline_) return phase_ == Phase::kHealth ? ReportRecovery(now) : GiveUpTests(now);
  if (phase_ == Phase::kAwaitTests || phase_ == Phase::kHealth) return;
  if (phase_ == Phase::kRecovery) Enter(Phase::kFinal, now);
  if (phase_ == Phase::kProbe && liveness_.IsCauseEvident(now)) clients_.Drain();
  if (phase_ == Phase::kMain && config_.fails_fast) {
    if (invalid_since_.has_value()) failure_.OnFailure(*invalid_since_);
    failure_.Check(clients_.ops(), sent(), now);
    if (failure_.ShouldEnd(now)) clients_.Drain();
  }
  if (!clients_.Step(now)) return;
  if (phase_ == Phase::kOpening) return StartMain(now);
  if (phase_ == Phase::kProbe) return CheckHealth(now);
  if (phase_ == Phase::kFinal && !skips_final_ && final_.Repeat(NodeId(static_cast<uint32_t>(driver_)), now)) return;
  const bool has_final = phase_ == Phase::kMain && final_.is_pending();
  if (has_final && !findings_.has_crash()) return Enter(Phase::kRecovery, now);
  skips_final_ = skips_final_ || has_final;
  AwaitTests(now);
}

// Operations in flight still complete. The run goes on for a moment, so that logs show the consequences of the crash.
void Simulation::CancelFinalPhase(Instant now) {
  skips_final_ = true;
  clients_.Drain();
  queue_.SetAlarm(tests_alarm_, now + Seconds(1));
}

void Simulation::AwaitTests(Instant now) {
  harness_.CloseChecks();
  if (servers_.UnfinishedTests().empty() && harness_.OpenChecks(now).empty()) return CheckRecovery(now);
  phase_ = Phase::kAwaitTests;
  tests_deadline_ = now + config_.client_timeout;
  queue_.SetAlarm(tests_alarm_, tests_deadline_);
  faults_.HealAll(now);
}

void Simulation::ContinueAwaiting(Instant now) {
  const auto checks = harness_.OpenChecks(now);
  if (servers_.UnfinishedTests().empty() && checks.empty()) return CheckRecovery(now);
  queue_.SetAlarm(tests_alarm_, checks.empty() ? tests_deadline_ : std::min(tests_deadline_, checks[0].second));
}

void Simulation::CheckRecovery(Instant now) {
  if (config_.skips_recovery_check || findings_.has_crash()) return End(EndReason::kCompleted, Json(), now);
  if (config_.recover_within == Duration() || findings_.invalidated() || failure_.has_failed()) {
    liveness_.ReportStall(now);
    return End(EndReason::kCompleted, Json(), now);
  }
  const bool has_nothing_to_ask = probes_ == nullptr && liveness_.WatchedServices().empty();
  if (has_nothing_to_ask && !liveness_.HasIgnoredRequest()) return ReportRecovery(now);
  tests_deadline_ = Instant::Max();
  queue_.ClearAlarm(tests_alarm_);
  net_before_probes_ = transit_.stats();
  phase_ = Phase::kProbe;
  faults_.HealAll(now);
  if (probes_ == nullptr) return CheckHealth(now);
  probe_plan_.follows_faults = !faults_.Past().empty();
  probe_plan_.deadline = std::max(now, *faults_.healed_at() + config_.recover_within);
  probe_plan_.patience = config_.recover_within / 5;
  clients_.StartProbes(Probes(probes_, &liveness_.recovery(), probe_plan_), now);
}

void Simulation::CheckHealth(Instant now) {
  // One run of a health check may outlast the limit.
  constexpr Duration kLongestHealthCheck = Seconds(600);
  phase_ = Phase::kHealth;
  const Duration limit = std::max(Duration(), *faults_.healed_at() + config_.recover_within - now);
  for (const uint32_t node : liveness_.WatchedServices()) {
    if (servers_.IsSupervised(node)) continue;
    if (!servers_.IsStopped(node) && servers_.death(node).empty()) harness_.CheckHealth(node, limit, now);
  }
  tests_deadline_ = now + config_.recover_within + kLongestHealthCheck;
  queue_.SetAlarm(tests_alarm_, tests_deadline_);
}

void Simulation::ContinueHealthCheck(Instant now) {
  const bool is_unstable = now < *faults_.healed_at() + config_.recover_within && !servers_.UnstableNodes(now).empty();
  const bool must_wait = is_unstable || !liveness_.AreServersSettled(now);
  if (must_wait) queue_.SetAlarm(tests_alarm_, now + Seconds(1));
  if ((!harness_.awaits_health() && !must_wait) || findings_.has_crash()) return ReportRecovery(now);
  if (!must_wait) queue_.SetAlarm(tests_alarm_, tests_deadline_);
}

void Simulation::ReportRecovery(Instant now) {
  has_checked_recovery_ = liveness_.ReportRecovery(false, now);
  End(EndReason::kCompleted, Json(), now);
}

void Simulation::GiveUpTests(Instant now) {
  const auto doubt = [&](uint32_t node, const char* what) {
    Json facts = Json::ObjectOf({{"what", what}, {"limit_ns", config_.client_timeout.ns()}});
    RunFinding finding{now, struck_[node], "client-unfinished", std::move(facts), false};
    finding.casts_doubt = true;
    findings_.Add(NodeId(node), std::move(finding));
  };
  if (config_.recover_within > Duration()) liveness_.ReportRecovery(true, now);
  for (const uint32_t test : servers_.UnfinishedTests()) doubt(test, "client-unfinished");
  for (const auto& [node, until] : harness_.OpenChecks(now)) doubt(node, "check-unfinished");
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
      liveness_.BeginMainPhase(now);
      storm_.BeginMainPhase(now);
      if (hooks_.at_main) hooks_.at_main(now);
      transit_.network().EndCalm();
      clients_.StartMainPhase(std::move(main_generator_), now);
      faults_.Start(now, hooks_.director == nullptr);
      if (hooks_.director) hooks_.director->Begin(hooks_.decisions);
      if (hooks_.director) Direct(now);
      break;
    case Phase::kRecovery:
      record.text = "recovery";
      faults_.HealAll(now);
      final_.Start(now);
      break;
    case Phase::kFinal:
    case Phase::kAwaitTests:
    case Phase::kProbe:
    case Phase::kHealth:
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

void Simulation::EndAtLimit(EndReason reason, Json facts, Instant now) {
  const auto [name, count] = servers_.BusiestSender();
  facts.Set("at_ns", now.ns());
  facts.Set("busiest", name);
  facts.Set("most", count);
  End(reason, std::move(facts), now);
}

void Simulation::ReportProgress(Instant now) {
  if (!hooks_.progress) return;
  const bool is_slow = servers_.budget().spent() >= SimulationConfig::kDefaultMaxWork / kSlowShareOfBudget;
  hooks_.progress({now, clients_.operations(), transit_.sent(), is_slow ? servers_.DescribeWork() : ""});
}

void Simulation::CheckBudgets(Instant now) {
  if (!invalid_since_.has_value() && findings_.invalidated()) invalid_since_ = now;
  if (hooks_.interrupted != nullptr && *hooks_.interrupted != 0) {
    End(EndReason::kInterrupted, Json::ObjectOf({{"what", "asked-to-end"}}), now);
  } else if (servers_.stuck().has_value()) {
    End(EndReason::kStuck, *servers_.stuck(), now);
  } else if (sent() >= config_.max_messages || events_ >= config_.max_events) {
    EndAtLimit(EndReason::kMessageLimit, Json::ObjectOf({{"what", "message-limit"}, {"sent", sent()}}), now);
  } else if (events_at_instant_ >= config_.max_events_at_one_instant) {
    EndAtLimit(EndReason::kLivelock, Json::ObjectOf({{"what", "livelock"}, {"events", events_at_instant_}}), now);
  } else if (phase_ != Phase::kEnd && servers_.budget().Settle(now)) {
    ReportProgress(now);
    CheckWork(now);
  }
}

void Simulation::CheckWork(Instant now) {
  const uint64_t spent = servers_.budget().spent();
  if (spent >= config_.max_work) {
    const char* const what = config_.nodes[0] == config_.test ? "work-limit-of-command" : "work-limit";
    return End(EndReason::kWorkLimit, Json::ObjectOf({{"what", what}, {"work", servers_.DescribeWork()}}), now);
  }
  if (!storm_.IsStorm(now)) return;
  if (invalid_since_.has_value()) {
    if (spent < SimulationConfig::kDefaultMaxWork / kSlowShareOfBudget) return;
    return EndAtLimit(EndReason::kMessageStorm, Json::ObjectOf({{"what", "storm"}, {"sent", sent()}}), now);
  }
  // A user who sets the limit expects that many messages.
  if (config_.max_messages != SimulationConfig::kDefaultMaxMessages) return;
  const bool checks_recovery = config_.recover_within > Duration();
  const bool has_clients = checks_recovery && probes_ != nullptr && config_.test.empty();
  const StormWatch::Harm harm = storm_.FindHarm(has_clients, config_.nodes.size(), now);
  if (harm == StormWatch::Harm::kNone) return;
  if (!checks_recovery)
    return EndAtLimit(EndReason::kMessageStorm, Json::ObjectOf({{"what", "message-loop"}, {"sent", sent()}}), now);
  storm_.Report(harm, now);
  // The finding decides the verdict, as a crash does.
  has_storm_finding_ = skips_final_ = true;
  End(EndReason::kCompleted, Json(), now);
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
  result.skips_final = skips_final_;
  final_.AddTo(&result);
  if (config_.recover_within > Duration() && !config_.skips_recovery_check)
    result.has_checked_recovery = has_checked_recovery_;
  result.end_facts = std::move(end_facts_);
  result.findings = findings_.Take(end_);
  result.faults = faults_.plan();
  result.pace_changes = faults_.pace_changes();
  result.answered_kinds = clients_.watch().AnsweredKinds();
  result.tallies = clients_.watch().tallies();
  result.net = net_before_probes_.value_or(transit_.stats());
  result.packets = packet_transit_.sent();
  const std::set<std::string> took_place = faults_.TookPlace();
  result.coverage = {servers_.pairs().Sorted(), {took_place.begin(), took_place.end()},
                     servers_.assertions().Seen()};
  faults_.AddOutages(end_, &result.coverage);
  if (engine_.has_value()) result.disturbances = engine_->disturbances();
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

Instant CurrentVirtualTime() { return current_virtual_time; }

absl::StatusOr<SimulationResult> Simulate(const SimulationConfig& config, std::vector<std::unique_ptr<Node>>& nodes,
                                          SimulationLoad load, const SimulationHooks& hooks) {
  CHECK(hooks.journal != nullptr && hooks.decisions != nullptr);
  CHECK(nodes.size() == config.nodes.size() + config.others.size() && !config.nodes.empty());
  CHECK(config.concurrency > 0 && load.generator != nullptr && load.client.make != nullptr);
  if (absl::Status names = CheckNodeNames(config.nodes); !names.ok()) return names;
  return Simulation(config, nodes, std::move(load), hooks).Run();
}

}  // namespace gyre
