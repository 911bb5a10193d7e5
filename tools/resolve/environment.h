// The environment of nodes that run programs of this machine.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

// Root's PATH on Debian. The caller's PATH differs by terminal and user, and a tool that extends it would change what a
// seed does.
inline constexpr char kNodePath[] = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// Reads gyre's own environment. Returns "" if the variable is not set.
std::string CallersVariable(const char* name);

// The base environment of every run, plus `given` ("K=V", or "K" for the caller's value). Errors are one sentence.
absl::StatusOr<Environment> NodeEnvironment(const std::vector<std::string>& given);
// The environment of a user's command in `directory`: the caller's, without secrets and terminal-specific variables.
absl::StatusOr<Environment> CommandEnvironment(const std::vector<std::string>& given, const std::string& directory);

// The names of the caller's secrets that a command with the environment `passed` does not get.
std::vector<std::string> WithheldSecrets(const Environment& passed);

}  // namespace gyre
