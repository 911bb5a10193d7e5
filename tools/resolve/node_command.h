// Parses `--node NAMES=COMMAND` and `--client NAME=COMMAND`, which assign programs to nodes. Plain values.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

struct NodeCommand {
  std::vector<std::string> nodes;
  std::vector<std::string> variables;  // assignments such as "A=1" before the program, as in a shell
  std::vector<std::string> words;      // the program as it was typed, and its arguments
};

// "A=1"
bool IsAssignment(std::string_view word);

// Splits the command as a shell does, and expands nothing. Errors are one sentence that begins with the option.
absl::StatusOr<NodeCommand> ParseNodeCommand(std::string_view option, const std::string& text);

// The inverse. `usual` has the environment variables that all nodes share.
std::string ShowNodeCommand(const std::vector<std::string>& nodes, const Program& program, const Environment& usual);

}  // namespace gyre
