// Disturber: chooses the delays and faults of a test with containers. Both follow the traffic instead of the clock,
// because a test spends most of its time waiting for containers to start, and its requests take milliseconds. Owned by
// the simulation. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/loop/container_engine.h"
#include "sim/loop/disturbance.h"
#include "sim/loop/fault_injector.h"
#include "sim/net/decisions.h"

namespace gyre {

class Disturber {
 public:
  // `names` are those of the test and of the containers so far. All pointers are borrowed.
  Disturber(const SimulationConfig* config, const std::vector<std::string>* names, Decisions* decisions,
            FaultInjector* faults, EngineSite* site, const ContainerEngine* engine);

  // As PacketTransit::DataDelay. It may also schedule a fault of the receiver.
  Duration OnData(const Packet& packet, MessageId id, uint64_t key, Instant now);
  Duration StartDelay(uint32_t node);
  Duration StepDelay(uint32_t node, const StartStep& step);

  const std::vector<Disturbance>& disturbances() const { return disturbances_; }

 private:
  // The time from the first step of a container's program to its first request.
  struct StartUp {
    uint32_t incarnation = 0;
    Instant end;  // at the latest, if there were no delays
    bool has_request = false;
    Duration delayed = {};
    uint64_t steps = 0;                        // since the last step that began a phase
    std::map<uint64_t, uint64_t> visits = {};  // by the key of the step
  };

  int64_t DrawStepDelay(const StartStep& step, const StartUp& start, Draw& draw) const;
  Duration Choose(Disturbance disturbance, uint64_t key, absl::FunctionRef<int64_t(Draw&)> draw);
  int64_t DrawPacketDelay(Draw& draw) const;
  void OfferFault(Disturbance trigger, uint32_t node, uint64_t key);
  Fault DrawFault(const Nemesis& nemesis, uint32_t node, Draw& draw) const;

  const SimulationConfig* config_;
  const std::vector<std::string>* names_;
  Decisions* decisions_;
  FaultInjector* faults_;
  EngineSite* site_;
  const ContainerEngine* engine_;
  uint64_t style_ = 0;          // of this seed's packet delays
  uint64_t calm_requests_ = 0;  // about the number of requests before this seed's first fault
  bool has_slow_starts_ = false;
  uint64_t packets_ = 0;
  uint64_t requests_ = 0;
  uint64_t starts_ = 0;
  std::map<uint32_t, StartUp> start_ups_;  // by node
  std::set<uint32_t> ready_ = {0};         // the test, and each container that got a request from a ready node
  bool has_fault_ = false;
  std::vector<Disturbance> disturbances_;
};

}  // namespace gyre
