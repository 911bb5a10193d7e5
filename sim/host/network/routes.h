// Routes and addresses of the network namespace that the caller is in, by rtnetlink(7). No function allocates: some run
// in a child that shares its parent's memory. Each returns false with errno set when the kernel refuses.
#pragma once

#include <cstdint>

namespace gyre {

// The addresses of lo, with each segment that goes there acknowledged at once.
bool RouteLoopback();

// Sends what is for other nodes out of the interface, which has the address `source`: the network of that many bits,
// and all addresses that no other route knows. Addresses are in host order.
bool RouteToNodes(const char* interface, uint32_t network, uint32_t bits, uint32_t source, bool has_six);

}  // namespace gyre
