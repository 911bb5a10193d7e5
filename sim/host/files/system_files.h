// The files of /proc and /sys that describe a node's whole machine, and whose content is computed. One thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// Returns nullopt for any other file. A random UUID advances the random stream of `reader`.
std::optional<std::string> SystemFile(const NodeState& node, const Process& reader, std::string_view path);

}  // namespace gyre
