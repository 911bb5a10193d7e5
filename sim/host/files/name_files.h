// Files by which a program finds other machines: /etc/hosts and its like. A node's own name is that of its machine, and
// all nodes know each other's addresses (node_addresses.h).
#pragma once

#include <string>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// What is in such a file for the node; false if the path names none.
bool NameFile(NodeState& node, const std::string& path, std::string* content);

}  // namespace gyre
