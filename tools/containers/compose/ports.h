// Published ports: the `ports` of services, and which container gets which port of localhost. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/nodes/container_network.h"
#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

// Ports from `first` to `last`, both included.
struct PortRange {
  uint32_t first = 0;
  uint32_t last = 0;

  uint32_t size() const { return last - first + 1; }
};

// One entry of `ports`. The two ranges have the same size, or `target` is one port that gets any free port of
// `published`.
struct PortRequest {
  enum class Family : uint8_t { kBoth, kIpv4, kIpv6 };  // of the host address
  PortRange published = {};
  PortRange target = {};
  bool is_udp = false;
  Family family = Family::kBoth;
  Place place = {};

  bool is_choice() const { return published.size() != target.size(); }
};

// Reads the `ports` of a service. Leaves out entries that a test cannot reach at a known port of localhost.
std::vector<PortRequest> ReadPortRequests(const Yaml& ports, Remarks* remarks);

// Hands out the ports of localhost. Borrows `remarks`.
class HostPorts {
 public:
  explicit HostPorts(Remarks* remarks) : remarks_(remarks) {}

  // Adds the ports that `node` gets to `ports`. Pass choices last, so that they leave the fixed ports free.
  void Publish(const PortRequest& request, const std::string& node, std::vector<PublishedPort>* ports);

 private:
  struct Owner {
    std::string node;
    uint16_t target;
    PortRequest::Family family;
  };

  void ReportConflict(const PortRequest& request, const std::string& node, PublishedPort port, const Owner& owner);

  Remarks* const remarks_;
  std::map<std::pair<uint16_t, bool>, Owner> owners_;  // by published port and is_udp
  size_t attempts_ = 0;
};

}  // namespace gyre::compose
