#include "sim/loop/fault_injector.h"

#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/faults/fault_plan.h"

namespace gyre {
namespace {

// The state that a fault acts on, at one instant.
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
  bool DamageFile(uint32_t node, const FileDamage& damage) override { return servers_->DamageFile(node, damage, now_); }
  bool Stop(uint32_t node, Successor successor) override { return servers_->Stop(node, successor, now_); }
  bool IsStoppedFor(uint32_t node, Successor successor) override { return servers_->successor(node) == successor; }
  bool ResetConnections(uint32_t node) override { return servers_->ResetConnections(node, now_); }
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

}  // namespace

FaultInjector::FaultInjector(const SimulationConfig* config, const std::vector<std::string>* nodes,
                             JournalWriter* journal, EventQueue* queue, Transit* transit, Servers* servers,
                             Harness* harness, ClientThreads* clients)
    : config_(config),
      nodes_(nodes),
      journal_(journal),
      queue_(queue),
      transit_(transit),
      servers_(servers),
      harness_(harness),
      clients_(clients),
      alarm_(queue->MakeAlarm("nemesis", ApplyFault{})),
      later_alarm_(queue->MakeAlarm("nemesis, later", ApplyFault{true})),
      plan_(config->faults) {}

void FaultInjector::Start(Instant now) {
  start_ = now;
  for (Fault& early : requested_) early.at = Duration();
  Arm(now);
  if (!config_->episodes.has_value()) return;
  episodes_.emplace(config_->seed, *config_->episodes);
  servers_->OnLog([this](uint32_t node, std::string_view bytes, Instant time) {
    if (node < nodes_->size()) episodes_->OnLog((*nodes_)[node], bytes, time - start_);
  });
}

void FaultInjector::OnFault(Instant now) {
  clients_->watch().OnFault();
  Apply(plan_[next_++], now);
  Arm(now);
}

void FaultInjector::Arm(Instant now) {
  if (next_ == plan_.size()) return queue_->ClearAlarm(alarm_);
  queue_->SetAlarm(alarm_, std::max(now, start_ + plan_[next_].at));
}

// The scheduler has no alarm of its own, and adds faults only beyond the reach of all past steps. So the event queue
// gives the same order and the same cutoffs as in a replay, which has all faults from the start.
void FaultInjector::RunEpisodes(Instant last) {
  if (!episodes_.has_value()) return;
  for (std::optional<Duration> look = episodes_->next_look(); look.has_value() && start_ + *look < queue_->NextTime();
       look = episodes_->next_look()) {
    const Instant now = std::max(last, start_ + *look);
    const Instant earliest = std::max(now, servers_->horizon()) + Microseconds(1);
    const std::vector<Fault> planned = episodes_->Look(ViewAt(now), earliest - start_);
    if (planned.empty()) continue;
    plan_ = Merged(std::move(plan_), planned);
    Arm(now);
  }
}

SystemView FaultInjector::ViewAt(Instant now) const {
  SystemView view = {now - start_, std::nullopt, {}};
  if (const std::optional<Instant> since = clients_->watch().ServedSince()) {
    view.served_since = std::max(*since, start_) - start_;
  }
  const auto add = [&](const NodeNameList& names) {
    for (const std::string& name : names) {
      const auto node = static_cast<uint32_t>(std::find(nodes_->begin(), nodes_->end(), name) - nodes_->begin());
      const bool is_up = !servers_->IsKilled(node) && !servers_->IsStopped(node) && !harness_->IsReviving(node);
      view.nodes[name] = {servers_->leads(node), is_up, transit_->sent_by(NodeId(node))};
    }
  };
  for (const NodeNameList& group : config_->episodes->groups) add(group);
  add(config_->episodes->upgrade_order);
  return view;
}

std::vector<Fault> FaultInjector::Past() const {
  return Merged({plan_.begin(), plan_.begin() + static_cast<ptrdiff_t>(next_)}, requested_);
}

void FaultInjector::OnRequest(std::optional<Fault> fault, Instant now) {
  clients_->watch().OnFault();
  has_request_to_heal_ = fault.has_value();
  if (fault.has_value()) fault->at = now - start_;
  for (Fault& each : fault.has_value() ? std::vector{*fault} : Healing(Past(), now - start_)) {
    Apply(each, now, Origin::kRequest);
    requested_.push_back(std::move(each));
  }
}

void FaultInjector::Suspend(Duration time, Instant now) {
  const Duration since_start = now - start_;
  for (const Fault& heal : Healing(Past(), since_start)) Apply(heal, now);
  while (next_ < plan_.size() && plan_[next_].at < since_start + time) ++next_;
  if (episodes_.has_value()) episodes_->Suspend(since_start + time);
  Arm(now);
}

void FaultInjector::HealAll(Instant now) {
  if (!std::exchange(has_request_to_heal_, false) && healed_at_.has_value()) return;
  healed_at_ = now;
  queue_->ClearAlarm(alarm_);
  for (const Fault& heal : Healing(Past(), now - start_)) Apply(heal, now);
}

void FaultInjector::OnLaterActs(Instant now) {
  while (!later_.empty() && later_.begin()->first <= now && status_.ok()) {
    const LaterAct next = std::move(later_.begin()->second);
    later_.erase(later_.begin());
    FaultTarget target(nodes_, transit_, servers_, harness_, &took_place_, &later_, next.nemesis, now);
    status_ = next.act(target);
  }
  ArmLaterActs();
}

void FaultInjector::ArmLaterActs() {
  if (later_.empty()) return queue_->ClearAlarm(later_alarm_);
  queue_->SetAlarm(later_alarm_, later_.begin()->first);
}

void FaultInjector::Apply(const Fault& given, Instant now, Origin origin) {
  if (!status_.ok()) return;
  const Fault fault = Canonical(given, *nodes_);
  // Without the planned time, which counts from the main phase: the record has its own.
  Json applied = ToJson(fault);
  std::erase_if(applied.AsObject(), [](const auto& member) { return member.first == "at"; });
  const std::string text = applied.Dump();
  JournalRecord record;
  record.kind = JournalRecord::Kind::kFault;
  record.time = now;
  record.text = text;
  journal_->Append(record);
  const NemesisAct* act = FindNemesisAct(fault.f);
  CHECK_THAT(act != nullptr, fault.f);
  const Nemesis& nemesis = NemesisOf(*act);
  std::erase_if(later_, [&](const auto& later) { return later.second.nemesis == &nemesis; });
  FaultTarget target(nodes_, transit_, servers_, harness_, &took_place_, &later_, &nemesis, now);
  absl::StatusOr<NemesisRecord> done = act->apply(fault, target);
  ArmLaterActs();
  status_ = done.status();
  if (!done.ok()) return;
  // run.json does not list a requested fault, so reports read the whole fault from the history.
  Json asked = origin == Origin::kRequest ? std::move(applied) : std::move(done->asked);
  clients_->RecordNemesis(Atom(fault.f), std::move(asked), std::move(done->done), now);
}

}  // namespace gyre
