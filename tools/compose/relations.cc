#include "tools/compose/relations.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "sim/base/spelling.h"
#include "tools/compose/service_part.h"
#include "tools/terminal/console.h"

namespace gyre::compose {
namespace {

const Service* FindService(const ComposeFile& file, const std::string& name) {
  const auto found =
      std::find_if(file.services.begin(), file.services.end(), [&](const Service& s) { return s.name == name; });
  return found == file.services.end() ? nullptr : &*found;
}

// Looks for a circle of dependencies, from one service on.
class Circle {
 public:
  explicit Circle(const ComposeFile& file) : file_(file) {}

  // The services on the way, the first one again at the end; empty if there is no circle.
  Texts From(const Service& service) {
    const auto begin = std::find(way_.begin(), way_.end(), service.name);
    if (begin != way_.end()) {
      Texts circle(begin, way_.end());
      circle.push_back(service.name);
      return circle;
    }
    if (!seen_.insert(service.name).second) return {};
    way_.push_back(service.name);
    for (const ServiceDependency& dependency : service.after) {
      const Service* other = FindService(file_, dependency.service);
      if (other == nullptr) continue;
      if (Texts circle = From(*other); !circle.empty()) return circle;
    }
    way_.pop_back();
    return {};
  }

 private:
  const ComposeFile& file_;
  Texts way_;
  std::set<std::string> seen_;
};

// Gives each node an address that the file names, or the next one in its subnet.
class Addresses {
 public:
  Addresses(const ComposeFile& file, Remarks* remarks) : file_(file), remarks_(remarks) {}

  void TakeFixed(const Service& service, const std::string& node, Container* container) {
    for (const ServiceNetwork& network : service.networks) {
      if (network.address == 0) continue;
      if (container->address != 0) {
        remarks_->Note(network.place, Concat(node, " has only the first of its addresses."));
        return;
      }
      const Subnet* subnet = SubnetOf(network.name);
      if (subnet != nullptr && network.address - subnet->first >= subnet->size) {
        remarks_->Refuse(network.place, Concat(ShowAddress(network.address),
                                               " is not in the subnet of its network, which begins with ",
                                               ShowAddress(subnet->first), "."));
      }
      const auto [taken, is_free] = owners_.emplace(network.address, node);
      if (!is_free) {
        remarks_->Refuse(network.place, Concat(taken->second, " has the address ", ShowAddress(network.address),
                                               " already; give ", node, " another one."));
      }
      container->address = network.address;
    }
  }

  void TakeNext(const Service& service, const std::string& node, Container* container) {
    if (container->address != 0) return;
    const std::vector<ServiceNetwork> usual = {{.name = "default"}};
    for (const ServiceNetwork& network : service.networks.empty() ? usual : service.networks) {
      const Subnet* subnet = SubnetOf(network.name);
      if (subnet == nullptr) continue;
      for (uint32_t address = subnet->first + 1; address < subnet->first + subnet->size - 1; ++address) {
        if (address == subnet->gateway || !owners_.emplace(address, node).second) continue;
        container->address = address;
        return;
      }
      remarks_->Refuse(service.place, Concat("the network ", network.name, " has no address left for ", node, "."));
    }
  }

 private:
  const Subnet* SubnetOf(const std::string& network) const {
    const auto found = file_.subnets.find(network);
    return found == file_.subnets.end() || found->second.size == 0 ? nullptr : &found->second;
  }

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

// All names but its own, each once.
Texts NamesOf(const ComposeFile& file, const Service& service, const std::string& node) {
  Texts all = {service.name};
  all.insert(all.end(), service.names.begin(), service.names.end());
  if (!service.host_name.empty()) all.push_back(service.host_name);
  for (const ServiceNetwork& network : service.networks) {
    all.insert(all.end(), network.aliases.begin(), network.aliases.end());
  }
  for (const Service& other : file.services) {
    for (const ServiceLink& link : other.links) {
      if (link.service == service.name) all.push_back(link.name);
    }
  }
  Texts names;
  for (const std::string& name : all) {
    if (name != node && std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
  }
  return names;
}

// Gives a node the names that services have for its address.
void NameAddresses(const ComposeFile& file, std::vector<ContainerNode>* nodes, Remarks* remarks) {
  for (const Service& service : file.services) {
    for (const ServiceHost& host : service.hosts) {
      const auto has_address = [&](const ContainerNode& node) { return node.container.address == host.address; };
      const auto node = std::find_if(nodes->begin(), nodes->end(), has_address);
      if (host.address == 0 || node == nodes->end()) {
        remarks->Note(host.place,
                      Concat(EscapeForTerminal(host.name), " is outside of the cluster, where nothing answers."));
        continue;
      }
      Texts& names = node->container.names;
      if (std::find(names.begin(), names.end(), host.name) == names.end()) names.push_back(host.name);
    }
  }
}

}  // namespace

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
      remarks->Refuse(dependency.place, Concat("there is no service \"", EscapeForTerminal(dependency.service), "\"",
                                               near.empty() ? "." : Concat("; the nearest is \"", near[0], "\".")));
    }
  }
  for (const Service& service : file.services) {
    for (const ServiceNetwork& network : service.networks) {
      if (network.name == "default" || file.subnets.contains(network.name)) continue;
      remarks->Refuse(network.place, Concat("there is no network \"", EscapeForTerminal(network.name),
                                            "\": name it below networks at the end of the file."));
    }
  }
  Circle circle(file);
  for (const Service& service : file.services) {
    const Texts found = circle.From(service);
    if (found.empty()) continue;
    remarks->Refuse(
        FindService(file, found[0])->place,
        Concat("these services wait for each other: ", absl::StrJoin(found, ", "), "; remove one of depends_on."));
    return;
  }
}

void Connect(const ComposeFile& file, std::vector<ContainerNode>* nodes, Remarks* remarks) {
  Addresses addresses(file, remarks);
  std::map<std::string, const ContainerNode*> by_name;
  for (const ContainerNode& node : *nodes) by_name[node.name] = &node;

  const auto for_each = [&](const auto& act) {
    auto node = nodes->begin();
    for (const Service& service : file.services) {
      for (uint32_t i = 0; i < service.replicas; ++i) act(service, &*node++);
    }
  };
  for_each([&](const Service& service, ContainerNode* node) {
    addresses.TakeFixed(service, node->name, &node->container);
    node->container.network = service.network;
    node->container.names = NamesOf(file, service, node->name);
    Wait(file, service, by_name, &node->container, remarks);
  });
  for_each(
      [&](const Service& service, ContainerNode* node) { addresses.TakeNext(service, node->name, &node->container); });
  NameAddresses(file, nodes, remarks);
}

}  // namespace gyre::compose
