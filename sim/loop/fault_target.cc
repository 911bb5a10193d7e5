#include "sim/loop/fault_target.h"

namespace gyre {

void FaultTarget::SetScope(const std::vector<Fault>& ended, absl::FunctionRef<bool(const std::string&)> concerns) {
  for (const Fault& fault : ended) ended_ids_.insert(fault.id);
  for (const std::string& node : nodes()) concerned_.push_back(concerns(node));
}

bool FaultTarget::AskToLeave(uint32_t node, std::function<absl::Status(Cluster&)> then) {
  if (!servers_.death(node).empty() || servers_.role(node) != NodeRole::kServer) return false;
  system_.harness->AskToLeave(node, now_,
                              [later = &system_.later, act = LaterAct{nemesis_, id_, std::move(then)}](Instant left) {
                                later->emplace(left, act);
                              });
  return true;
}

void FaultTarget::EndIdleClients() {
  for (const std::string& id : ended_ids_) system_.clients->idle_faults().erase(id);
}

void FaultTarget::Partition(const Grudge& grudge, std::string name) {
  system_.transit->network().links().Partition(grudge, system_.transit->roster(), std::move(name), id_);
}

void FaultTarget::EndPartition() {
  for (const std::string& id : ended_ids_) system_.transit->network().links().Heal(id);
}

void FaultTarget::Slow(const Lag& lag, std::string name) {
  Release(id_);
  system_.transit->network().links().Slow(lag, system_.transit->roster(), std::move(name), id_);
}

void FaultTarget::EndLag() {
  for (const std::string& id : ended_ids_) Release(id);
}

void FaultTarget::Release(const std::string& id) {
  Network& network = system_.transit->network();
  const LatestArrival latest = network.links().EndLag(id, now_ + network.RoundTrip() / 2);
  if (latest == nullptr) return;
  system_.transit->Hasten(latest);
  system_.packets->Hasten(latest, now_);
}

absl::StatusOr<bool> FaultTarget::Revived(uint32_t node, absl::StatusOr<bool> started, bool joins) {
  const bool needs_init = servers_.role(node) == NodeRole::kServer;
  if (started.ok() && *started && needs_init) system_.harness->Revive(node, joins, now_);
  if (started.ok() && *started) servers_.TellEngine(Servers::EngineInput::Kind::kRevived, node);
  return started;
}

}  // namespace gyre
