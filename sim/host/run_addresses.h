// The IPv4 addresses that the nodes had in this process's last run, in host order. One thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/host/tracee/node_addresses.h"

namespace gyre {

// The result is shorter than `nodes` if the last nodes have no address.
inline std::vector<uint32_t> AddressesOfLastRun(size_t nodes) {
  std::vector<uint32_t> addresses(std::min<size_t>(nodes, kMostAddresses));
  for (uint32_t i = 0; i < addresses.size(); ++i) addresses[i] = AddressOfNode(i);
  return addresses;
}

}  // namespace gyre
