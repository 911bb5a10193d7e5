// The environment of nodes that run programs of this machine.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/node_spec.h"

namespace gyre {

// A variable of gyre's own; "" if it is not set.
std::string CallersVariable(const char* name);

// What every run has, then `given` ("K=V", or "K" for the caller's own value). Errors are one sentence.
absl::StatusOr<Environment> NodeEnvironment(const std::vector<std::string>& given);
// That of a user's command in `directory`: the caller's, without secrets and without what belongs to the terminal.
absl::StatusOr<Environment> CommandEnvironment(const std::vector<std::string>& given, const std::string& directory);

// The names of the caller's secrets that a command with the environment `passed` does not get.
std::vector<std::string> WithheldSecrets(const Environment& passed);

}  // namespace gyre
