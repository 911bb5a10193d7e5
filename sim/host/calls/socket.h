// Sockets of a node, for calls that send on them.
#pragma once

#include <optional>

#include "sim/host/tracee/call.h"

namespace gyre {

// Before a call sends on the socket: refuses addresses outside of the node, and names the socket if the kernel would.
std::optional<Outcome> PrepareSend(Call& call, int fd);
inline constexpr int kPassPidfd = 76;  // SO_PASSPIDFD, which is younger than some headers

// Assigns free ports in an order that follows from `salt`. With 0 they stay consecutive.
void ScatterPorts(NodeState& node, uint64_t salt);

}  // namespace gyre
