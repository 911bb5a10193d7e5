// `--serve` and `--service` on the command line. One thread.
#pragma once

#include <string>
#include <vector>

#include "tools/resolve/run_options.h"

namespace gyre {

// Makes the command the run's program, as if it had been given with --bin, --env and `--`.
absl::Status ReadServeCommand(const OtherWords& words, RunOptions* options);

// Makes the nodes of --service, with their --setup and --supervise. The last service has the run's program.
absl::Status ResolveServices(OtherWords* words, RunOptions* options);

struct NamedProgram {
  Words nodes;
  Program program;
  Words variables;  // of --env, and then those of the command
};
// Reads NAMES=COMMAND.
absl::StatusOr<NamedProgram> ReadNamedProgram(std::string_view option, const std::string& text, Words variables);
// The same for an ordinary server, whose command may have shell syntax. REQUIRES: --files has been resolved.
absl::StatusOr<NamedProgram> ReadServerCommand(std::string_view option, const std::string& text, RunOptions* options);

// Lets a server find the programs next to its own, such as those of a virtual environment. The caller's full PATH
// would make a seed depend on the terminal. Does nothing if the user has set PATH.
void ExtendSearchPath(Program* program);
void ResetSearchPath(Program* program);

// One node. Several copies of a server that does not form a cluster would contradict each other.
inline std::vector<NodeConfig> DefaultServedNodes() { return {NodeConfig{"n0"}}; }

// The options that give this run's servers: --serve, or those of its services.
Words ServeWords(const RunConfig& config);

// Runs only the setup commands and the start of the servers.
bool ServersStart(const RunConfig& config);

// Sets `serve_as` to "user" if the server exits at its start as root, and starts as an ordinary user. PostgreSQL does
// that. The trial runs do not depend on the seed, so all seeds of a sweep get the same user.
void ChooseServingUser(RunConfig* config);

}  // namespace gyre
