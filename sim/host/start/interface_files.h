// The network interfaces that a node sees in /sys instead of the machine's. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/host/tracee/processors.h"

namespace gyre {

// The content of /sys/class/net: lo, and eth0 if the node has an address. A new sysfs would not do, because its inode
// numbers and counters differ between runs, and gyre creates eth0 only for the node's first socket.
std::vector<ProcessorFile> InterfaceFiles(std::optional<uint32_t> address);

}  // namespace gyre
