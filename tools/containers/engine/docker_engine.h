// DockerEngine: serves Docker's API to the test of a run, and makes each container a node of the simulation
// (docs/internals/docker-engine.md). One per run; one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/host.h"
#include "sim/loop/container_engine.h"
#include "tools/containers/images/image.h"

namespace gyre::docker {

struct EngineOptions {
  Host* host = nullptr;  // borrowed
  NodeLimits limits = {};
  Relocation relocation = {};
  // The result may lack its root.
  std::function<absl::StatusOr<Image>(const std::string& name)> find_image;
  std::function<absl::StatusOr<std::string>(const Image& image)> find_root;
  std::function<bool(const std::string& name)> is_free_name;  // for a node
  std::function<void(const NodeSpec& node)> on_created;
};

// The texts come from the test, and are not escaped.
struct EngineReport {
  std::map<std::string, Image> images = {};  // that the test has used, by name
  std::vector<std::string> refusals = {};    // one sentence for each request that Docker would have served
  std::vector<std::string> notes = {};       // one sentence for each option that had no effect
};

// The environment variables that lead Docker's clients to the engine.
Environment ClientEnvironment();

struct EngineState;
class HttpServer;

class DockerEngine final : public ContainerEngine {
 public:
  // Reserves the addresses of the containers, and publishes the API on the test's localhost. `engine` must be set
  // before a container starts.
  static void AddToHost(const std::unique_ptr<DockerEngine>* engine, HostConfig* config);

  explicit DockerEngine(EngineOptions options);
  ~DockerEngine() override;

  void Attach(EngineSite* site) override;
  void OnPacket(const Packet& packet) override;
  void OnLine(uint32_t index, std::string_view line) override;
  void OnEnd(uint32_t index, ContainerEnd end) override;
  void OnRevived(uint32_t index) override;
  bool IsServing(uint32_t index) const override;

  const EngineReport& report() const;
  // One sentence for each bind mount that a container has written to. The test has not seen these writes.
  std::vector<std::string> HiddenWrites() const;
  // The node of the container with that name, id or alias. Any other word is returned unchanged.
  std::string NodeNamed(const std::string& word) const;
  // Replaces the temporary copies of mounted files by their originals.
  void CorrectManifest(std::vector<std::pair<std::string, std::string>>* manifest) const;

 private:
  std::unique_ptr<EngineState> state_;
  std::unique_ptr<HttpServer> server_;
};

}  // namespace gyre::docker
