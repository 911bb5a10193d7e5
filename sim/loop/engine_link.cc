#include "sim/loop/engine_link.h"

#include <utility>

#include "sim/base/check.h"

namespace gyre {
namespace {

// Lets virtual time pass for a test that polls the engine without a sleep.
constexpr Duration kEngineLatency = Microseconds(100);
constexpr char kSeparationId[] = "\nnetworks";  // no fault can have this id

}  // namespace

EngineLink::EngineLink(const SimulationConfig* config, const SimulationHooks* hooks, std::vector<std::string>* names,
                       EventQueue* queue, Transit* transit, PacketTransit* packets, Servers* servers,
                       FaultInjector* faults)
    : engine_(hooks->engine),
      names_(names),
      queue_(queue),
      transit_(transit),
      servers_(servers),
      faults_(faults),
      alarm_(queue->MakeAlarm("engine", WakeNode{kEngineNode})),
      disturber_(config, names, hooks->decisions, faults, this, engine_) {
  packets->DelayData([this](const Packet& packet, MessageId id, uint64_t key, Instant now) {
    now_ = now;
    return disturber_.OnData(packet, id, key, now);
  });
  engine_->Attach(this);
}

void EngineLink::Run(Instant now) {
  now_ = now;
  while (true) {
    const std::vector<Servers::EngineInput> inputs = servers_->TakeEngineInputs();
    for (const Servers::EngineInput& input : inputs) Deliver(input);
    if (!inputs.empty()) continue;
    if (later_.empty() || later_.begin()->first > now) break;
    later_.extract(later_.begin()).mapped()();
  }
  if (later_.empty()) return queue_->ClearAlarm(alarm_);
  queue_->SetAlarm(alarm_, later_.begin()->first);
}

void EngineLink::Deliver(const Servers::EngineInput& input) {
  using Kind = Servers::EngineInput::Kind;
  if (input.kind == Kind::kPacket) return engine_->OnPacket(input.packet);
  // An earlier input may have made the engine halt or restart the container.
  if (input.incarnation != servers_->incarnation(input.node) || servers_->IsRemoved(input.node)) return;
  if (input.kind == Kind::kLine) return engine_->OnLine(input.node, input.line);
  if (input.kind == Kind::kRevived) return engine_->OnRevived(input.node);
  engine_->OnEnd(input.node, {servers_->exit_status(input.node), servers_->IsKilled(input.node)});
}

void EngineLink::Later(Duration wait, std::function<void()> act) { later_.emplace(now_ + wait, std::move(act)); }

void EngineLink::Send(Packet packet) {
  Later(kEngineLatency, [this, sent = std::move(packet)]() mutable { servers_->Receive({std::move(sent)}, now_); });
}

void EngineLink::Add(uint32_t index, const std::string& name, Node* node) {
  CHECK(index == names_->size() && index < kEngineNode);
  names_->push_back(name);
  servers_->Occupy(index, name, node, now_);
}

void EngineLink::Separate(const Grudge& grudge) {
  LinkFaults& links = transit_->network().links();
  if (grudge.empty()) return links.Heal(kSeparationId);
  links.Partition(grudge, transit_->roster(), "", kSeparationId);
}

void EngineLink::RecordFault(const Fault& fault, const std::string& node, const char* outcome) {
  faults_->RecordForeign(fault, Json::ObjectOf({{node, outcome}}), now_);
}

}  // namespace gyre
