// Network: an entry of the top-level `networks` of a compose file. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

struct Subnet {
  uint32_t first = 0;  // IPv4, in host order
  uint32_t size = 0;   // addresses
  uint32_t gateway = 0;
};

struct Network {
  std::string name = {};             // Docker's name for it: "shop_default"
  std::vector<Subnet> subnets = {};  // IPv4
  bool has_ipv6 = false;
};

// The networks of the document `whole`, by their key. Always includes "default".
std::map<std::string, Network> ReadNetworkDefinitions(const Yaml& whole, const std::string& project, Remarks* remarks);

}  // namespace gyre::compose
