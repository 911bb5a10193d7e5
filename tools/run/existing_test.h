// `--compose FILE --client [NAME=]COMMAND`: a test that the user has, as the only client of the containers. One thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "tools/run/run_options.h"

namespace gyre {

// Makes `--client` the run's only test command: in the container of the service NAME, else on a node of its own that
// has the current directory. There it finds `store` empty, so that earlier seeds do not change what it does.
// REQUIRES: the containers are resolved, and --client was given.
absl::Status ResolveExistingTest(const std::string& store, OtherWords* words, RunOptions* options);
// Adds the clients of --client to a run that has a workload. Errors are one sentence.
absl::Status ResolveClients(const std::string& store, OtherWords* words, RunOptions* options);

}  // namespace gyre
