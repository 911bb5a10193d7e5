// ReadCompose: from a compose file, and the images that it names, to the nodes of a cluster. Any thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/container.h"
#include "sim/node_spec.h"
#include "tools/containers/compose/compose_variable.h"
#include "tools/containers/images/image.h"

namespace gyre {

struct ContainerNode {
  std::string name = {};
  Program program = {};
  Container container = {};
  bool reports_setup = false;  // its command, or a script that this names, speaks of setup-complete
};

struct ComposeCluster {
  std::vector<ContainerNode> nodes = {};  // in the order of the file
  std::vector<std::string> notes = {};    // sentences on what is otherwise than with Docker
  std::string project = {};               // Docker's name for the project; by default that of its directory
  // Every variable that was looked up, and every variable of an `env_file`. Sorted by name. A name appears more than
  // once if it had several values or sources.
  std::vector<ComposeVariable> variables = {};
  // Every file that was read: compose files, included and extended files, .env, env files. Absolute paths, sorted.
  std::vector<std::string> files = {};
};

// Finds the image that people call so: "postgres:17".
using ImageFinder = std::function<absl::StatusOr<Image>(const std::string& reference)>;

// Reads one or several files, later ones over earlier ones, as `docker compose -f a.yaml -f b.yaml`, or those that it
// finds in a folder. REQUIRES: at least one path. Variables come from the environment and from .env beside the first
// file. Errors are one sentence with the place: "docker-compose.yaml:12:5: ...".
absl::StatusOr<ComposeCluster> ReadCompose(const std::vector<std::string>& paths, const ImageFinder& images);

}  // namespace gyre
