// `--compose FILE --client [NAME=]COMMAND`: the user's existing test as the containers' only client. One thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/run_options.h"

namespace gyre {

// Makes `--client` the run's only test command. It runs in the container of the service NAME, or otherwise on its own
// node with a copy of the current directory. `store` looks empty there, so earlier seeds cannot affect the test.
// REQUIRES: the containers are resolved, and --client was given.
absl::Status ResolveExistingTest(const std::string& store, OtherWords* words, RunOptions* options);
// Adds the clients of --client to a run that has a workload. Errors are one sentence.
absl::Status ResolveClients(const std::string& store, OtherWords* words, RunOptions* options);

// The current directory, in which the store looks empty.
absl::StatusOr<UserCommand> PlaceOfClients(const std::string& store);
// `variables` has the values of --env. Assignments in front of the command are added to it. Errors start with `option`.
absl::StatusOr<Program> ProgramOfClient(const NodeCommand& command, std::vector<std::string> variables,
                                        const std::string& directory, OtherWords* words,
                                        std::string_view option = "--client");

}  // namespace gyre
