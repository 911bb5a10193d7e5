// DockerRun: gives the test of `gyre run --docker` its Docker engine, and records the containers and images that the
// test uses. One per run; one thread.
#pragma once

#include <memory>
#include <string>

#include "tools/containers/engine/docker_engine.h"
#include "tools/run/run_files.h"
#include "tools/run/run_result.h"

namespace gyre {

class DockerRun {
 public:
  // Moves the process into a user namespace. REQUIRES: a node creates containers, none exist yet, and one thread.
  explicit DockerRun(RunConfig config);

  // These add the engine to the parts of a run, in this order. All pointers are borrowed.
  void AddTo(HostConfig* config);
  void AddTo(Host* host, RunFiles* files, SimulationHooks* hooks);
  void AddTo(SimulationConfig* config, std::vector<std::unique_ptr<Node>>* nodes) const;

  // REQUIRES: the result has its simulation, and no verdict yet.
  void Report(RunResult* result) const;
  void CorrectManifest(RunResult* result) const { engine_->CorrectManifest(&result->manifest); }

  // The run's nodes so far.
  const NodeList& nodes() const { return config_.nodes; }

 private:
  absl::StatusOr<Image> FindImage(const std::string& name) const;
  absl::StatusOr<std::optional<Fault>> ParseRequest(std::string_view text) const;

  RunConfig config_;
  std::unique_ptr<docker::DockerEngine> engine_;
};

// The kind of the findings for requests that the engine refused, or served differently from Docker.
inline constexpr char kDockerRefusal[] = "docker";

// Whether faults of this nemesis can affect the containers of a test.
bool SuitsCreatedContainers(const Nemesis& nemesis);

// A stored run lists the containers that its test created, and the images that it used. A run starts without those
// containers, because its test creates them again.
RunConfig WithCreatedNodes(RunConfig config, const RunResult& result);
RunConfig WithoutCreatedNodes(RunConfig config);

// Replaces each recorded image by the image that has its name now, if there is one. Adds a sentence for each change.
void UseCurrentImages(RunConfig* config, std::vector<std::string>* notes);

}  // namespace gyre
