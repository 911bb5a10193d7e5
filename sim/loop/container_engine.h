// The two interfaces between the simulation and an engine that creates containers for a test while the run is in
// progress (docs/internals/docker-engine.md). The engine is not a process, and its traffic bypasses the network, so
// faults do not affect it. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "sim/faults/nemesis.h"
#include "sim/net/partition.h"
#include "sim/nodes/node.h"
#include "sim/nodes/start_step.h"

namespace gyre {

// The test is node 0, and its containers follow in the order of creation. A run never reuses a node, so the limit
// counts removed containers too. All addresses must fit into one /24 network.
inline constexpr uint32_t kMaxCreatedContainers = 250;
inline constexpr uint32_t kEngineNode = kMaxCreatedContainers + 1;

// The simulation, as the engine uses it.
class EngineSite {
 public:
  virtual ~EngineSite() = default;

  virtual Instant now() const = 0;
  virtual void Later(Duration wait, std::function<void()> act) = 0;
  virtual void Send(Packet packet) = 0;

  // `node` is borrowed until Remove. REQUIRES: `index` follows the last index, and the name is new.
  virtual void Add(uint32_t index, const std::string& name, Node* node) = 0;
  // Starts the node's init, with the files of its last start. REQUIRES: it is not running.
  virtual absl::Status Boot(uint32_t index) = 0;
  // Ends the node, with `death` in the journal. No fault restarts it, and the engine gets no OnEnd.
  virtual void Halt(uint32_t index, const std::string& death) = 0;
  // REQUIRES: the node was halted.
  virtual void Remove(uint32_t index) = 0;
  // No fault resumes a frozen node.
  virtual void Freeze(uint32_t index, bool is_frozen) = 0;
  // Sends a line to the node's init.
  virtual void Write(uint32_t index, std::string line) = 0;
  virtual void Log(uint32_t index, std::string_view bytes) = 0;
  // Cuts these links, and restores those of the last call.
  virtual void Separate(const Grudge& grudge) = 0;

  // Records an act of the test, such as `docker pause`, as a fault. `outcome` is a word such as "paused".
  virtual void RecordFault(const Fault& fault, const std::string& node, const char* outcome) = 0;
  // The seed's delay of the node's next start.
  virtual Duration StartDelay(uint32_t index) = 0;
  // The seed's delay of a step that the node's program makes afterward.
  virtual Duration StepDelay(uint32_t index, const StartStep& step) = 0;
};

struct ContainerEnd {
  int status = 0;            // as in a shell
  bool is_by_fault = false;  // the fault's end restarts the container
};

class ContainerEngine {
 public:
  virtual ~ContainerEngine() = default;

  // The first call. `site` is borrowed until the simulation returns.
  virtual void Attach(EngineSite* site) = 0;
  virtual void OnPacket(const Packet& packet) = 0;
  virtual void OnLine(uint32_t index, std::string_view line) = 0;
  virtual void OnEnd(uint32_t index, ContainerEnd end) = 0;
  // The end of a fault has started the node's init again.
  virtual void OnRevived(uint32_t index) = 0;
  // Whether the container's program runs, is not paused, and is not waiting for its first successful health check.
  virtual bool IsServing(uint32_t index) const = 0;
};

}  // namespace gyre
