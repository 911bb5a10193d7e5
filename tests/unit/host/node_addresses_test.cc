#include "sim/host/tracee/node_addresses.h"

#include "doctest/doctest.h"

namespace gyre {
namespace {

TEST_CASE("nodes have 10.0.0.n, or what they ask for") {
  CHECK(AddressText(AddressOfNode(0)) == "10.0.0.1");
  CHECK(NodeAt(AddressOfNode(253)) == 253);
  CHECK(NodeAt(AddressOfNode(0) - 1) == kNobody);
  CHECK(SubnetOfNodes().bits == 24);
  CHECK(AddressText(SubnetOfNodes().broadcast()) == "10.0.0.255");

  constexpr uint32_t kAsked = 0xac1c0502;  // 172.28.5.2
  SetNodeAddresses({0, kAsked, 0, kAsked + 0x100});
  CHECK(AddressText(AddressOfNode(0)) == "172.28.5.3");
  CHECK(AddressOfNode(1) == kAsked);
  CHECK(AddressText(AddressOfNode(2)) == "172.28.5.4");
  CHECK(NodeAt(kAsked + 0x100) == 3);
  CHECK(NodeAt(0x0a000001) == kNobody);
  CHECK(AddressText(SubnetOfNodes().address) == "172.28.4.0");
  CHECK(SubnetOfNodes().bits == 22);
  CHECK(SixText(kAsked) == "fd00::2");
  CHECK(FromSix(SixOf(kAsked)) == kAsked);

  SetNodeAddresses({0, 0});
  CHECK(AddressText(AddressOfNode(1)) == "10.0.0.2");
}

}  // namespace
}  // namespace gyre
