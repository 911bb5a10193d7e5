// The command of a server, if it has shell syntax. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/nodes/node_spec.h"

namespace gyre {

inline constexpr char kSystemShell[] = "/bin/sh";

// Returns the script for `sh -c`, or nullopt if the line needs no shell. `env` has the server's variables. SIGTERM does
// not end that shell before its server. A script is its own result.
std::optional<std::string> ShellScriptOf(std::string_view line, const Environment& env);

}  // namespace gyre
