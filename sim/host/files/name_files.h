// Files by which a program finds other machines: /etc/hosts and its like. A node's own name is that of its machine, and
// all nodes know each other's addresses (node_addresses.h).
#pragma once

#include <string>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// A command that runs as root, but cannot write to this directory, has $HOME as its home directory in /etc/passwd.
inline constexpr char kRootsHome[] = "/root";

// What is in such a file for the node; false if the path names none.
bool NameFile(NodeState& node, const std::string& path, std::string* content);

}  // namespace gyre
