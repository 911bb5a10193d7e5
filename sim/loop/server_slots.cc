// The methods of Servers for the containers that an engine creates during a run (servers.h).
#include <utility>

#include "sim/base/check.h"
#include "sim/loop/servers.h"
#include "sim/nodes/idle_machine.h"

namespace gyre {
namespace {

class VacantNode final : public Node {
 public:
  absl::Status Start(LocalInstant /*now*/, uint32_t /*incarnation*/, Files /*files*/) override { CHECK(false); }
  StepResult Step(LocalInstant /*now*/, absl::Span<const std::string> /*inbox*/, LocalInstant /*until*/) override {
    CHECK(false);
  }
  StepResult Kill(LocalInstant /*now*/) override { return {}; }
  Machine* machine() override { return &machine_; }

 private:
  IdleMachine machine_;
};

}  // namespace

void Servers::Vacate(uint32_t node) {
  if (vacant_ == nullptr) vacant_ = std::make_unique<VacantNode>();
  Server& server = servers_[node];
  server.node = vacant_.get();
  server.removed = true;
  if (server.death.empty()) server.death = "not started";
}

void Servers::Occupy(uint32_t node, const std::string& name, Node* program, Instant now) {
  names_[node] = name;
  servers_[node].node = program;
  servers_[node].is_created = true;
  transit_->NameServer(ids_[node], name, now);
}

absl::Status Servers::Boot(uint32_t node, Instant now) {
  Server& server = servers_[node];
  server.removed = false;
  server.halt_death.clear();
  if (!std::exchange(server.has_booted, true)) return StartNode(node, Files::kEmpty, now);
  if (std::exchange(server.off, false)) packet_transit_->RestorePower(node);
  server.killed = true;
  return Restart(node, Files::kKept, now).status();
}

void Servers::Halt(uint32_t node, const std::string& death, Instant now) {
  Server& server = servers_[node];
  server.halt_death = death;
  server.is_frozen = false;
  server.crash.reset();
  if (server.death.empty()) Kill(node, false, now);
  server.successor.reset();
  server.removed = true;
}

void Servers::Freeze(uint32_t node, bool is_frozen, Instant now) {
  servers_[node].is_frozen = is_frozen;
  is_frozen ? Pause(node, now) : Resume(node, now);
}

void Servers::WriteLine(uint32_t node, std::string line, Instant now) {
  Server& server = servers_[node];
  if (!server.death.empty()) return;
  server.engine_lines.push_back(std::move(line));
  server.has_received = true;  // makes the node step
  Arm(server, now);
}

void Servers::LogOutput(uint32_t node, std::string_view bytes, Instant now) {
  Log(node, bytes, now);
  assertions_.Read(node, Assertions::Stream::kLog, bytes, now);
}

void Servers::TellEngine(EngineInput::Kind kind, uint32_t node, std::string line) {
  if (servers_[node].is_created) engine_inputs_.push_back({kind, node, incarnation(node), std::move(line)});
}

void Servers::Send(Packet packet, Instant now) {
  if (hooks_->engine == nullptr || packet.dest == 0 || servers_[packet.dest].is_created) {
    budget_.OnPacket(packet.src);
    if (!traffic_.IsWatched(packet.src) && !packet.bytes.empty()) budget_.OnPacketOfLoad(packet.src);
    traffic_.OnSend(packet, now);
    packet_transit_->Send(std::move(packet), now);
  } else if (packet.dest == kEngineNode) {
    engine_inputs_.push_back({.kind = EngineInput::Kind::kPacket, .packet = std::move(packet)});
  }
}

}  // namespace gyre
