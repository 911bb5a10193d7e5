// The addresses of nodes in their common network, in host order. Usually it is 10.0.0.0/24, and the n-th node of the
// list has 10.0.0.n; containers may ask for others. In the network's version 6 the n-th node starts with fd00::n.
// Whatever works with both versions names a node by its address in the first.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/base/time.h"

namespace gyre {

inline constexpr uint32_t kMostAddresses = 254;
inline constexpr uint32_t kNobody = UINT32_MAX;
// Both directories show the node's own network interfaces.
inline constexpr char kInterfaceDirectory[] = "/sys/class/net";
inline constexpr char kVirtualInterfaceDirectory[] = "/sys/devices/virtual/net";

// The addresses of this process's run, by node. 0: a node that asks for none; it gets a free one beside the others.
void SetNodeAddresses(std::vector<uint32_t> addresses);
uint32_t AddressOfNode(uint32_t index);
// The node that has the address, or had it before it moved; kNobody if none of the first 254 has.
uint32_t NodeAt(uint32_t address);
// Gives a node an address that no node has had. `count` is the number of nodes. Returns false if no address is left.
bool MoveNode(uint32_t index, uint32_t count);
// Gives a node an address that another node has left. Returns false if there is none.
bool MoveNodeToUsedAddress(uint32_t index);

// The programs for which a node's name resolves.
enum class NameScope : uint8_t { kAll, kOutsideContainers, kNone };
void SetNameScope(uint32_t index, NameScope scope);
NameScope NameScopeOf(uint32_t index);
// While the time is not 0, only DNS has the name of the node.
void SetLookupTime(uint32_t index, Duration time);
Duration LookupTimeOf(uint32_t index);
// Whether any name has changed in this run, for containers or for other programs.
bool HaveNamesChanged(bool in_container);

struct NodeSubnet {
  uint32_t address = 0;
  uint32_t bits = 0;

  uint32_t mask() const { return bits == 0 ? 0 : ~0u << (32 - bits); }
  uint32_t broadcast() const { return address | ~mask(); }
};
// The smallest that holds all nodes, but not smaller than 256 addresses.
NodeSubnet SubnetOfNodes();

// "10.0.0.3"
std::string AddressText(uint32_t address);

// In the order of the network.
using SixAddress = std::array<uint8_t, 16>;
inline constexpr uint32_t kSixNetworkBits = 64;
// REQUIRES: a node has the address.
SixAddress SixOf(uint32_t address);
// "fd00::3"
std::string SixText(uint32_t address);
// 0 for one that is no node's; the broadcast address for a group's.
uint32_t FromSix(const SixAddress& address);

}  // namespace gyre
