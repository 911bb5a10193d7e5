// The stack of a run: the containers that a compose project describes, with their images. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/compose/compose.h"
#include "tools/run/config.h"

namespace gyre {

// Gives the run the containers of `cluster`, and records the files, variables and secrets that they were read from.
// REQUIRES: config->compose is set.
void SetStack(const ComposeCluster& cluster, RunConfig* config);

// Another version of a run's stack.
struct StackVersion {
  std::vector<std::string> compose = {};   // absolute paths of its compose files
  std::vector<std::string> archives = {};  // images that take precedence over those of the same name; later ones first
  bool is_same_project = false;            // the run's own project, perhaps moved, and not another checkout
};

// Reads that version as `gyre test` would now, but with the environment variables that `config` recorded. No image in
// the store changes its name.
absl::StatusOr<ComposeCluster> ReadStack(const RunConfig& config, const StackVersion& version);

// The same run on other containers. Services that `cluster` lacks leave the run, and new services join it.
absl::StatusOr<RunConfig> WithStack(RunConfig config, const ComposeCluster& cluster);

// The differences between the containers of two runs: "the image db:1", "the configuration of db".
std::vector<std::string> ChangesOfStack(const RunConfig& before, const RunConfig& after);

// The variables of the shell that the compose files read, as the beginning of a shell line: "MODE=bad ".
std::string VariableWords(const RunConfig& config);

}  // namespace gyre
