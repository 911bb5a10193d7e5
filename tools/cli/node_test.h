// The test in gyre.toml that `gyre new` writes for a Maelstrom node. One thread.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace gyre {

// `prepare` builds the node, and may be empty. `program_keys` are the lines that name it.
std::string NodeTestKeys(std::string_view workload, const std::string& prepare, const std::string& program_keys);

// The same for an existing program. Its build command follows from the files of the current directory.
absl::StatusOr<std::string> KeysOfExistingNode(std::string_view workload, const std::string& program);

}  // namespace gyre
