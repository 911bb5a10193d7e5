// EngineLink: connects a container engine to the event loop. Owned by the simulation. One thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "sim/loop/container_engine.h"
#include "sim/loop/disturber.h"

namespace gyre {

class EngineLink final : public EngineSite {
 public:
  // `names` are those of the nodes that faults may affect, and gets each container. All pointers are borrowed.
  EngineLink(const SimulationConfig* config, const SimulationHooks* hooks, std::vector<std::string>* names,
             EventQueue* queue, Transit* transit, PacketTransit* packets, Servers* servers, FaultInjector* faults);

  // Passes the output of the last event to the engine, and runs the acts that are due. Must follow each event.
  void Run(Instant now);
  const std::vector<Disturbance>& disturbances() const { return disturber_.disturbances(); }

  Instant now() const override { return now_; }
  void Later(Duration wait, std::function<void()> act) override;
  void Send(Packet packet) override;
  void Add(uint32_t index, const std::string& name, Node* node) override;
  absl::Status Boot(uint32_t index) override { return servers_->Boot(index, now_); }
  void Halt(uint32_t index, const std::string& death) override { servers_->Halt(index, death, now_); }
  void Remove(uint32_t index) override { servers_->Vacate(index); }
  void Freeze(uint32_t index, bool is_frozen) override { servers_->Freeze(index, is_frozen, now_); }
  void Write(uint32_t index, std::string line) override { servers_->WriteLine(index, std::move(line), now_); }
  void Log(uint32_t index, std::string_view bytes) override { servers_->LogOutput(index, bytes, now_); }
  void Separate(const Grudge& grudge) override;
  void RecordFault(const Fault& fault, const std::string& node, const char* outcome) override;
  Duration StartDelay(uint32_t index) override { return disturber_.StartDelay(index); }
  Duration StepDelay(uint32_t index, const StartStep& step) override { return disturber_.StepDelay(index, step); }

 private:
  void Deliver(const Servers::EngineInput& input);

  ContainerEngine* engine_;
  std::vector<std::string>* names_;
  EventQueue* queue_;
  Transit* transit_;
  Servers* servers_;
  FaultInjector* faults_;
  const AlarmId alarm_;
  Instant now_;
  std::multimap<Instant, std::function<void()>> later_;
  Disturber disturber_;
};

}  // namespace gyre
