#include "tools/containers/engine/wiring.h"

#include <algorithm>
#include <fstream>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"

namespace gyre::docker {
namespace {

// Linux gives the test's own sockets the ports below this one.
constexpr uint16_t kFirstFreePort = 61000;
constexpr char kTestNode[] = "test";

bool IsOnline(const DockerContainer& container) { return container.is_running() && !container.is_ryuk(); }

bool IsInNetwork(const EngineState& engine, const DockerContainer& container,
                 absl::FunctionRef<bool(const DockerNetwork&)> is_wanted) {
  return std::ranges::any_of(engine.networks, [&](const DockerNetwork& network) {
    return network.name != "none" && container.aliases.contains(network.id) && is_wanted(network);
  });
}

std::string HostsLine(const std::string& address, const WordList& names) {
  return Concat(address, "\t", absl::StrJoin(names, " "), "\n");
}

using PortSet = std::set<std::pair<uint16_t, bool>>;  // with whether the port is UDP's

PortSet PortsOfTest(const EngineState& engine) {
  PortSet ports;
  for (const TestSocket& socket : SocketsOfTest(engine, "tcp")) {
    if (socket.state == TestSocket::kListening) ports.emplace(socket.port, false);
  }
  for (const TestSocket& socket : SocketsOfTest(engine, "udp")) {
    // gyre's relay keeps a socket there after the container has stopped.
    if (!engine.relayed_ports.contains(static_cast<uint16_t>(socket.port))) ports.emplace(socket.port, true);
  }
  return ports;
}

bool IsLoopback(const std::string& address) { return address.starts_with("127.") || address == "::1"; }

}  // namespace

// proc_net_tcp(5): the fields are the slot, both addresses, the state, and the sizes of both queues.
std::vector<TestSocket> SocketsOfTest(const EngineState& engine, const char* protocol) {
  std::vector<TestSocket> sockets;
  for (const char* version : {"", "6"}) {
    std::ifstream table(Concat(engine.options.host->RootOfFirstNode(), "/proc/1/net/", protocol, version));
    for (std::string line; std::getline(table, line);) {
      const WordList fields = absl::StrSplit(line, ' ', absl::SkipEmpty());
      const auto read = [&](size_t i, uint32_t* number) {
        return i < fields.size() && absl::SimpleHexAtoi(fields[i].substr(fields[i].find(':') + 1), number);
      };
      TestSocket socket;
      if (read(1, &socket.port) && read(2, &socket.peer_port) && read(3, &socket.state) &&
          read(4, &socket.unread_bytes)) {
        sockets.push_back(socket);
      }
    }
  }
  return sockets;
}

KnownHosts HostsKnownTo(const EngineState& engine, const DockerContainer& viewer) {
  KnownHosts known;
  const Json& host_config = Field(viewer.request, "HostConfig");
  for (const std::string& entry : WordsField(host_config, "ExtraHosts")) {
    const std::pair<std::string, std::string> host = absl::StrSplit(entry, absl::MaxSplits(absl::ByAnyChar(":="), 1));
    known.in_file += HostsLine(host.second == "host-gateway" ? AddressTextOf(0) : host.second, {host.first});
  }
  for (const std::string& entry : WordsField(host_config, "Links")) {
    const std::pair<std::string, std::string> link = absl::StrSplit(entry, ':');
    const absl::StatusOr<ContainerPtr> other = engine.FindContainer(link.first);
    const std::string alias = link.second.substr(link.second.rfind('/') + 1);
    if (other.ok()) known.in_file += HostsLine(AddressTextOf((*other)->node), {alias, (*other)->name});
  }
  for (const ContainerPtr& other : engine.containers) {
    WordList names;
    for (const DockerNetwork& network : engine.networks) {
      const auto aliases = other->aliases.find(network.id);
      if (network.is_predefined() || aliases == other->aliases.end() || !viewer.aliases.contains(network.id)) continue;
      names.insert(names.end(), {other->name, other->id.substr(0, 12), other->settings().host_name,
                                 Concat(other->name, ".", network.name)});
      names.insert(names.end(), aliases->second.begin(), aliases->second.end());
    }
    std::set<std::string> seen;
    std::erase_if(names, [&](const std::string& name) { return !seen.insert(name).second; });
    const bool resolves = IsOnline(*other) && other->state != DockerContainer::State::kRestarting;
    if (!names.empty() && (resolves || other.get() == &viewer)) {
      known.in_dns += HostsLine(AddressTextOf(other->node), names);
    }
  }
  return known;
}

WordList PeersOf(const EngineState& engine, const DockerContainer& container) {
  WordList peers;
  if (IsInNetwork(engine, container, [](const DockerNetwork&) { return true; })) peers.emplace_back(kTestNode);
  for (const ContainerPtr& other : engine.containers) {
    const auto has_other = [&](const DockerNetwork& network) { return other->aliases.contains(network.id); };
    if (other.get() != &container && IsOnline(*other) && IsInNetwork(engine, container, has_other)) {
      peers.push_back(other->spec.name);
    }
  }
  return peers;
}

absl::Status AssignPorts(EngineState* engine, DockerContainer* container) {
  const PortSet of_test = PortsOfTest(*engine);
  PortSet taken = of_test;
  taken.emplace(kApiPort, false);
  for (const ContainerPtr& other : engine->containers) {
    if (other.get() == container || (!other->is_running() && !other->on_started)) continue;
    for (const auto& [inner, bindings] : other->ports) {
      for (const PortBinding& binding : bindings) taken.emplace(binding.port, inner.ends_with("/udp"));
    }
  }
  for (auto& [inner, bindings] : container->ports) {
    const bool is_udp = inner.ends_with("/udp");
    for (PortBinding& binding : bindings) {
      // A client may request one port twice, for IPv4 and for IPv6.
      const bool is_repeated = &binding != bindings.data() && binding.first != 0 && binding.first == bindings[0].first;
      if (is_repeated) binding.port = bindings[0].port;
      bool is_found = is_repeated;
      const int count = binding.first == 0 ? UINT16_MAX - kFirstFreePort : binding.last - binding.first + 1;
      for (int i = 0; i < count && !is_found; ++i) {
        binding.port = static_cast<uint16_t>(binding.first == 0 ? kFirstFreePort + engine->next_port++ % count
                                                                : binding.first + i);
        is_found = taken.emplace(binding.port, is_udp).second;
      }
      if (is_found) continue;
      const std::string why = of_test.contains({binding.port, is_udp})
                                  ? Concat("failed to bind host port for 0.0.0.0:", binding.port, ":",
                                           AddressTextOf(container->node), ":", inner, ": address already in use")
                                  : Concat("Bind for 0.0.0.0:", binding.port, " failed: port is already allocated");
      return absl::InternalError(
          Concat("driver failed programming external connectivity on endpoint ", container->name, ": ", why));
    }
  }
  return absl::OkStatus();
}

Grudge GrudgeBetween(const std::string& node, const WordList& peers) {
  Grudge grudge = {{node, peers}};
  for (const std::string& peer : peers) grudge.push_back({peer, {node}});
  return grudge;
}

void Rewire(EngineState* engine) {
  PublishedPorts tcp = {{kApiPort, {kEngineNode, kApiPort}}};
  PublishedPorts udp;
  PublishedPorts on_gateway;
  WordList online = {kTestNode};
  for (const ContainerPtr& each : engine->containers) {
    if (IsOnline(*each)) online.push_back(each->spec.name);
    // The ports of a container that has left its network stay published, so that requests time out as in a partition.
    const auto is_internal = [](const DockerNetwork& network) { return BoolField(network.request, "Internal"); };
    const bool is_hidden =
        IsInNetwork(*engine, *each, is_internal) && !IsInNetwork(*engine, *each, std::not_fn(is_internal));
    if (!each->is_running() || is_hidden || each->settings().network.is_isolated) continue;
    for (const auto& [inner, bindings] : each->ports) {
      const PortOfNode target = {each->is_ryuk() ? kEngineNode : each->node, static_cast<uint16_t>(std::stoi(inner))};
      const bool is_udp = inner.ends_with("/udp");
      for (const PortBinding& binding : bindings) {
        (is_udp ? udp : tcp)[binding.port] = target;
        if (is_udp) engine->relayed_ports.insert(binding.port);
        if (!is_udp && !each->is_ryuk() && !IsLoopback(binding.address)) on_gateway[binding.port] = target;
      }
    }
  }
  engine->options.host->Publish(std::move(tcp), std::move(udp), std::move(on_gateway));
  std::map<std::string, WordList> cut;
  for (const ContainerPtr& each : engine->containers) {
    const WordList peers = IsOnline(*each) ? PeersOf(*engine, *each) : online;
    for (const std::string& other : online) {
      if (other == each->spec.name || std::ranges::count(peers, other) > 0) continue;
      cut[each->spec.name].push_back(other);
      if (other == kTestNode) cut[other].push_back(each->spec.name);
    }
  }
  engine->site->Separate({cut.begin(), cut.end()});
}

}  // namespace gyre::docker
