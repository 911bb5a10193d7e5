// ContainerNetwork: the network settings of a container, other than its names and its address. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace gyre {

// A port of a container that programs on the host reach on localhost (`ports:` in a compose file).
struct PublishedPort {
  uint16_t published = 0;  // on localhost
  uint16_t target = 0;     // in the container
  bool is_udp = false;

  bool operator==(const PublishedPort& other) const = default;
};

struct ContainerNetwork {
  std::vector<PublishedPort> ports = {};
  std::string domain_name = {};  // `domainname`; empty: none
  bool has_ipv6 = false;         // one of its networks has `enable_ipv6`
  bool is_isolated = false;      // `network_mode: none`: it has only the loopback interface

  bool operator==(const ContainerNetwork& other) const = default;
};

}  // namespace gyre
