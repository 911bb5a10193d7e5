// The stack of a run: the containers that a compose project describes, with their images. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/compose/compose.h"
#include "tools/run/config.h"

namespace gyre {

// Gives the run the containers of `cluster`, and records the files, variables and secrets that they were read from.
// REQUIRES: the run has compose files.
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

// How a replay gets the containers of a compose run.
struct StackOfReplay {
  std::vector<std::string> archives = {};  // of --images
  bool is_recorded = false;                // run the recorded containers, whatever the project has now
  bool needs_project = false;              // the recorded containers must not replace a project that cannot be read
};

// Whether the options of `gyre replay` apply to the run. `replaces_program`: --bin or arguments were given.
absl::Status CheckReplayOptions(const RunConfig& stored, const StackOfReplay& stack, bool replaces_program);

// The configuration that replays a stored one: with its secrets, and with the services and images that its compose
// project has now, as a replay of nodes runs the programs that are there now. If the project cannot be read, it has the
// recorded containers, and `notes` says why.
absl::StatusOr<RunConfig> ConfigOfReplay(const RunConfig& stored, const StackOfReplay& stack,
                                         std::vector<std::string>* notes);

// The differences between the containers of two runs: "the image db:1", "the configuration of db".
std::vector<std::string> ChangesOfStack(const RunConfig& before, const RunConfig& after);

}  // namespace gyre
