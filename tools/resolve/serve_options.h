// `--serve COMMAND` on the command line. One thread.
#pragma once

#include <string>
#include <vector>

#include "tools/resolve/run_options.h"

namespace gyre {

// Makes the command the run's program, as if it had been given with --bin, --env and `--`.
absl::Status ReadServeCommand(const OtherWords& words, RunOptions* options);

// One node. Several copies of a server that does not form a cluster would contradict each other.
inline std::vector<NodeConfig> DefaultServedNodes() { return {NodeConfig{"n0"}}; }

// The argument of --serve that gives this run's program.
std::string ServeCommandOf(const RunConfig& config);

// Sets `serve_as` to "user" if the server exits at its start as root, and starts as an ordinary user. PostgreSQL does
// that. The trial runs do not depend on the seed, so all seeds of a sweep get the same user.
void ChooseServingUser(RunConfig* config);

}  // namespace gyre
