#include "tools/containers/compose/relations.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "sim/base/check.h"
#include "sim/base/spelling.h"
#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

const Service* FindService(const ComposeFile& file, const std::string& name) {
  const auto found =
      std::find_if(file.services.begin(), file.services.end(), [&](const Service& s) { return s.name == name; });
  return found == file.services.end() ? nullptr : &*found;
}

// Finds dependency cycles by depth-first search.
class CycleFinder {
 public:
  explicit CycleFinder(const ComposeFile& file) : file_(file) {}

  // The services of a cycle, with the first service repeated at the end. Empty if `service` leads to no cycle.
  Texts From(const Service& service) {
    const auto begin = std::find(path_.begin(), path_.end(), service.name);
    if (begin != path_.end()) {
      Texts cycle(begin, path_.end());
      cycle.push_back(service.name);
      return cycle;
    }
    if (!seen_.insert(service.name).second) return {};
    path_.push_back(service.name);
    for (const ServiceDependency& dependency : service.after) {
      const Service* other = FindService(file_, dependency.service);
      if (other == nullptr) continue;
      if (Texts cycle = From(*other); !cycle.empty()) return cycle;
    }
    path_.pop_back();
    return {};
  }

 private:
  const ComposeFile& file_;
  Texts path_;
  std::set<std::string> seen_;
};

// The networks that a service is attached to.
std::vector<ServiceNetwork> NetworksOf(const Service& service) {
  if (service.network.is_isolated) return {};
  if (service.networks.empty()) return {{.name = "default"}};
  return service.networks;
}

// Gives each node its fixed address from the file, or the next free address in its subnet.
class Addresses {
 public:
  Addresses(const ComposeFile& file, Remarks* remarks) : file_(file), remarks_(remarks) {}

  void TakeFixed(const Service& service, const std::string& node, Container* container) {
    for (const ServiceNetwork& network : service.networks) {
      if (network.address == 0) continue;
      if (container->address != 0) {
        remarks_->Note(network.place, Concat(node, " gets only the first of its addresses."));
        return;
      }
      const std::vector<Subnet>& subnets = file_.networks.at(network.name).subnets;
      const auto has_address = [&](const Subnet& subnet) { return network.address - subnet.first < subnet.size; };
      if (!subnets.empty() && std::none_of(subnets.begin(), subnets.end(), has_address)) {
        remarks_->Refuse(network.place,
                         Concat(ShowAddress(network.address), " is not in the subnet of its network, which starts at ",
                                ShowAddress(subnets[0].first), "."));
      }
      const auto [taken, is_free] = owners_.emplace(network.address, node);
      if (!is_free) {
        remarks_->Refuse(network.place, Concat(taken->second, " already has the address ", ShowAddress(network.address),
                                               "; give ", node, " another address."));
      }
      container->address = network.address;
    }
  }

  void TakeNext(const Service& service, const std::string& node, Container* container) {
    if (container->address != 0) return;
    for (const ServiceNetwork& network : NetworksOf(service)) {
      const std::vector<Subnet>& subnets = file_.networks.at(network.name).subnets;
      if (subnets.empty()) continue;
      for (const Subnet& subnet : subnets) {
        for (uint32_t address = subnet.first + 1; address < subnet.first + subnet.size - 1; ++address) {
          if (address == subnet.gateway || !owners_.try_emplace(address, node).second) continue;
          container->address = address;
          return;
        }
      }
      remarks_->Refuse(service.place, Concat("the network ", network.name, " has no address left for ", node, "."));
    }
  }

 private:
  const ComposeFile& file_;
  Remarks* const remarks_;
  std::map<uint32_t, std::string> owners_;
};

void Wait(const ComposeFile& file, const Service& service, const std::map<std::string, const ContainerNode*>& nodes,
          Container* container, Remarks* remarks) {
  for (const ServiceDependency& dependency : service.after) {
    const Service* other = FindService(file, dependency.service);
    if (other == nullptr) continue;
    for (const std::string& name : NodesOf(*other)) {
      if (dependency.until == Dependency::Until::kHealthy && nodes.at(name)->container.health.command.empty()) {
        remarks->Refuse(dependency.place, Concat(name,
                                                 " has no health check, so it is never healthy: give it a healthcheck, "
                                                 "or wait for service_started."));
      }
      container->after.push_back({.node = name, .until = dependency.until});
    }
  }
}

// Docker's name for a container that has no container_name. Replicas count from 1.
std::string DefaultContainerName(const ComposeFile& file, const Service& service, uint32_t replica) {
  return Concat(file.project, "-", service.name, "-", replica);
}

// The names that Docker's DNS resolves to a container, without the name of its node: the name of its service and of the
// container, its host name and its aliases. Each of these also resolves with the name of a network after a dot.
Texts NamesOf(const ComposeFile& file, const Service& service, const std::string& node, uint32_t replica) {
  if (service.network.is_isolated) return {};
  Texts in_all_networks = {service.name};
  in_all_networks.insert(in_all_networks.end(), service.names.begin(), service.names.end());
  if (!service.host_name.empty()) in_all_networks.push_back(service.host_name);
  Texts all = in_all_networks;
  for (const ServiceNetwork& network : service.networks) {
    all.insert(all.end(), network.aliases.begin(), network.aliases.end());
  }
  for (const Service& other : file.services) {
    for (const ServiceLink& link : other.links) {
      if (link.service == service.name) all.push_back(link.name);
    }
  }
  if (service.names.empty() && !file.project.empty()) {
    in_all_networks.push_back(DefaultContainerName(file, service, replica));
    all.push_back(in_all_networks.back());
  }
  for (const ServiceNetwork& network : NetworksOf(service)) {
    const std::string& domain = file.networks.at(network.name).name;
    if (!IsHostName(domain)) continue;
    for (const std::string& name : in_all_networks) all.push_back(Concat(name, ".", domain));
    for (const std::string& alias : network.aliases) all.push_back(Concat(alias, ".", domain));
  }
  std::set<std::string> seen = {node};
  std::erase_if(all, [&](const std::string& name) { return !seen.insert(name).second; });
  return all;
}

bool HasIpv6(const ComposeFile& file, const Service& service) {
  const std::vector<ServiceNetwork> networks = NetworksOf(service);
  return std::any_of(networks.begin(), networks.end(),
                     [&](const ServiceNetwork& network) { return file.networks.at(network.name).has_ipv6; });
}

// Publishes the fixed ports of all nodes, and then the ports that can be chosen from a range.
void PublishPorts(const ComposeFile& file, std::vector<ContainerNode>* nodes, Remarks* remarks) {
  HostPorts host_ports(remarks);
  for (const bool is_choice : {false, true}) {
    auto node = nodes->begin();
    for (const Service& service : file.services) {
      const auto requests = file.ports.find(service.name);
      for (uint32_t i = 0; i < service.replicas; ++i, ++node) {
        if (requests == file.ports.end() || service.network.is_isolated) continue;
        for (const PortRequest& request : requests->second) {
          if (request.is_choice() == is_choice) host_ports.Publish(request, node->name, &node->container.network.ports);
        }
      }
    }
  }
}

// Adds each `extra_hosts` name to the node that has that address.
void NameAddresses(const ComposeFile& file, std::vector<ContainerNode>* nodes, Remarks* remarks) {
  for (const Service& service : file.services) {
    for (const ServiceHost& host : service.hosts) {
      const auto has_address = [&](const ContainerNode& node) { return node.container.address == host.address; };
      const auto node = std::find_if(nodes->begin(), nodes->end(), has_address);
      if (host.address == 0 || node == nodes->end()) {
        remarks->Note(host.place,
                      Concat(EscapeForTerminal(host.name), " is outside the cluster, so it is unreachable."));
        continue;
      }
      Texts& names = node->container.names;
      if (std::find(names.begin(), names.end(), host.name) == names.end()) names.push_back(host.name);
    }
  }
}

}  // namespace

bool IsHostName(const std::string& text) {
  constexpr std::string_view kMarks = "-._";
  return std::all_of(text.begin(), text.end(),
                     [&](char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)) || kMarks.contains(c); });
}

Texts NodesOf(const Service& service) {
  if (service.replicas == 1) return {service.name};
  Texts names;
  for (uint32_t i = 1; i <= service.replicas; ++i) names.push_back(Concat(service.name, "-", i));
  return names;
}

void CheckReferences(const ComposeFile& file, Remarks* remarks) {
  Texts names;
  for (const Service& service : file.services) names.push_back(service.name);
  for (const Service& service : file.services) {
    for (const ServiceDependency& dependency : service.after) {
      if (!dependency.is_required || FindService(file, dependency.service) != nullptr) continue;
      const Texts near = NearestNames(dependency.service, names);
      remarks->Refuse(dependency.place,
                      Concat("there is no service \"", EscapeForTerminal(dependency.service), "\"",
                             near.empty() ? "." : Concat("; the closest match is \"", near[0], "\".")));
    }
  }
  for (const Service& service : file.services) {
    for (const ServiceNetwork& network : service.networks) {
      if (file.networks.contains(network.name)) continue;
      remarks->Refuse(network.place, Concat("there is no network \"", EscapeForTerminal(network.name),
                                            "\": define it under the top-level key networks."));
    }
  }
  CycleFinder cycles(file);
  for (const Service& service : file.services) {
    const Texts found = cycles.From(service);
    if (found.empty()) continue;
    remarks->Refuse(FindService(file, found[0])->place,
                    Concat("these services form a dependency cycle: ", absl::StrJoin(found, ", "),
                           "; remove one of the depends_on entries."));
    return;
  }
}

void Connect(const ComposeFile& file, std::vector<ContainerNode>* nodes, Remarks* remarks) {
  Addresses addresses(file, remarks);
  std::map<std::string, const ContainerNode*> by_name;
  for (const ContainerNode& node : *nodes) by_name[node.name] = &node;

  auto node = nodes->begin();
  for (const Service& service : file.services) {
    for (uint32_t replica = 1; replica <= service.replicas; ++replica, ++node) {
      CHECK(node != nodes->end());
      addresses.TakeFixed(service, node->name, &node->container);
      node->container.network = service.network;
      node->container.network.has_ipv6 = HasIpv6(file, service);
      node->container.names = NamesOf(file, service, node->name, replica);
      Wait(file, service, by_name, &node->container, remarks);
    }
  }
  node = nodes->begin();
  for (const Service& service : file.services) {
    for (uint32_t i = 0; i < service.replicas; ++i, ++node) addresses.TakeNext(service, node->name, &node->container);
  }
  PublishPorts(file, nodes, remarks);
  NameAddresses(file, nodes, remarks);
}

}  // namespace gyre::compose
