// ReadCompose: turns a compose file and its images into the nodes of a cluster. Any thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/nodes/container.h"
#include "sim/nodes/node_spec.h"
#include "tools/containers/compose/compose_variable.h"
#include "tools/containers/images/image.h"

namespace gyre {

struct ContainerNode {
  std::string name = {};
  Program program = {};
  Container container = {};
};

struct ComposeCluster {
  std::vector<ContainerNode> nodes = {};  // in the order of the file
  std::vector<std::string> notes = {};    // warnings about differences from Docker
  std::string project = {};               // Docker's name for the project; by default that of its directory
  // Every variable that was looked up, and every variable of an `env_file`. Sorted by name. A name appears more than
  // once if it had several values or sources.
  std::vector<ComposeVariable> variables = {};
  // Every file that was read: compose files, included and extended files, .env, env files. Absolute paths, sorted.
  std::vector<std::string> files = {};
};

// Finds an image by its reference, such as "postgres:17".
using ImageFinder = std::function<absl::StatusOr<Image>(const std::string& reference)>;

// Reads and merges compose files, as `docker compose -f a.yaml -f b.yaml` does. A directory stands for the compose
// files in it. Variables come from the environment and from the .env next to the first file. Errors are one sentence
// with the location: "docker-compose.yaml:12:5: ...".
// REQUIRES: at least one path.
absl::StatusOr<ComposeCluster> ReadCompose(const std::vector<std::string>& paths, const ImageFinder& images);

}  // namespace gyre
