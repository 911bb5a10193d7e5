// The names, links and published ports that follow from the networks of the containers. All containers are in one
// subnet, and the links between containers without a common network are cut. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/containers/engine/engine_state.h"

namespace gyre::docker {

inline constexpr char kSubnet[] = "172.17.0.0/24";
inline constexpr int kSubnetBits = 24;

// In host order. The test has the address of the gateway.
inline uint32_t AddressOf(uint32_t node) { return (172U << 24 | 17U << 16) + node + 1; }
inline std::string AddressTextOf(uint32_t node) { return "172.17.0." + std::to_string(node + 1); }

// A row of the test's /proc/net/tcp or a similar table.
struct TestSocket {
  static constexpr uint32_t kEstablished = 1;
  static constexpr uint32_t kListening = 10;

  uint32_t port = 0;
  uint32_t peer_port = 0;
  uint32_t state = 0;
  uint32_t unread_bytes = 0;
};

// `protocol` is "tcp" or "udp". The result has the sockets of IPv4 and IPv6.
std::vector<TestSocket> SocketsOfTest(const EngineState& engine, const char* protocol);
KnownHosts HostsKnownTo(const EngineState& engine, const DockerContainer& viewer);
// The test and the running containers that the container can reach, by the names of their nodes.
WordList PeersOf(const EngineState& engine, const DockerContainer& container);
// Chooses the container's ports on localhost. As with Docker, each start gets new ones.
absl::Status AssignPorts(EngineState* engine, DockerContainer* container);
// Must be called when a container starts or stops, or changes its networks.
void Rewire(EngineState* engine);

Grudge GrudgeBetween(const std::string& node, const WordList& peers);

}  // namespace gyre::docker
