// Services on the command line: `--service`, and `--serve`, which is one service with replicas. One thread.
#pragma once

#include <string>
#include <vector>

#include "tools/resolve/run_options.h"

namespace gyre {

// Makes the nodes of --service, or makes the given nodes replicas of --serve. The last service has the run's program.
absl::Status ResolveServices(const OtherWords& words, RunOptions* options);

struct NamedProgram {
  Words nodes;
  Program program;
  Words variables;  // of --env, and then those of the command
};
// Reads NAMES=COMMAND. REQUIRES: --files has been resolved.
absl::StatusOr<NamedProgram> ReadServerCommand(std::string_view option, const std::string& text,
                                               const RunOptions& options);

// Lets a script, or a server in the project, find the programs next to its own, such as those of a virtual environment.
// The caller's full PATH would make a seed depend on the terminal. Does nothing if the user has set PATH.
void ExtendSearchPath(const RunConfig& run, Program* program);
void ResetSearchPath(const RunConfig& run, Program* program);

// One node. Several copies of a server that does not form a cluster would contradict each other.
inline std::vector<NodeConfig> DefaultServedNodes() { return {NodeConfig{"n0"}}; }

// The options that give this run's servers: --serve, or those of its services.
Words ServeWords(const RunConfig& config);

// Sets `serve_as` to "user" if the server exits at its start as root, and starts as an ordinary user. PostgreSQL does
// that. The trial runs do not depend on the seed, so all seeds of a sweep get the same user.
void ChooseServingUser(RunConfig* config);

}  // namespace gyre
