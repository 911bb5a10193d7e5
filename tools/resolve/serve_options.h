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

// A node starts in an empty directory, so `python3 server.py` needs the script's absolute path.
void MakeFileArgumentsAbsolute(Program* program);

// One node. Several copies of a server that does not form a cluster would contradict each other.
inline std::vector<NodeConfig> DefaultServedNodes() { return {NodeConfig{"n0"}}; }

// The options that give this run's servers: " --serve ./db", or those of its services.
std::string ServeWords(const RunConfig& config);

// Sets `serve_as` to "user" if the server exits at its start as root, and starts as an ordinary user. PostgreSQL does
// that. The trial runs do not depend on the seed, so all seeds of a sweep get the same user.
void ChooseServingUser(RunConfig* config);

}  // namespace gyre
