// The endpoints of networks (routes.h).
#include <algorithm>

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "tools/containers/engine/create_request.h"
#include "tools/containers/engine/inspect.h"
#include "tools/containers/engine/lifecycle.h"
#include "tools/containers/engine/routes.h"
#include "tools/containers/engine/wiring.h"

namespace gyre::docker {
namespace {

bool HasRunningMembers(const EngineState& engine, const DockerNetwork& network) {
  return std::ranges::any_of(engine.containers, [&](const ContainerPtr& each) {
    return each->is_running() && each->aliases.contains(network.id);
  });
}

absl::Status CreateNetwork(const ApiRequest& request) {
  EngineState& engine = request.engine;
  const std::string name = TextField(request.body, "Name");
  const std::string driver = TextField(request.body, "Driver");
  if (name.empty()) return absl::InvalidArgumentError("invalid name: name is empty");
  if (std::ranges::count(engine.networks, name, &DockerNetwork::name) > 0) {
    return absl::FailedPreconditionError(Concat("network with name ", name, " already exists"));
  }
  if (!driver.empty() && driver != "bridge") {
    return absl::UnimplementedError(Concat("The network driver ", driver, " is not supported; use bridge."));
  }
  if (!ListField(Field(request.body, "IPAM"), "Config").empty() || BoolField(request.body, "EnableIPv6")) {
    engine.Note(Concat("gyre ignores the subnets of networks: all containers have an IPv4 address in ", kSubnet, "."));
  }
  if (!MapField(request.body, "Options").empty()) engine.Note("gyre ignores the driver options of networks.");
  engine.networks.push_back({engine.NewId(), name, request.body, engine.RealTime()});
  request.Respond(201, Json::ObjectOf({{"Id", engine.networks.back().id}, {"Warning", ""}}));
  return absl::OkStatus();
}

absl::Status ListNetworks(const ApiRequest& request) {
  const absl::StatusOr<ListFilters> filters =
      ListFilters::Parse(request.call->Query("filters"), {"driver", "id", "name"});
  if (!filters.ok()) return filters.status();
  Json::Array list;
  for (const DockerNetwork& network : request.engine.networks) {
    Json each = InspectNetwork(request.engine, network);
    if (filters->HasLabels(Field(each, "Labels")) && filters->AllowsText("name", {network.name}) &&
        filters->AllowsText("id", {network.id}) && filters->AllowsText("driver", {TextField(each, "Driver")})) {
      list.push_back(std::move(each));
    }
  }
  request.Respond(200, list);
  return absl::OkStatus();
}

absl::Status GetNetwork(const ApiRequest& request) {
  const absl::StatusOr<const DockerNetwork*> network = request.engine.FindNetwork(request.name);
  if (network.ok()) request.Respond(200, InspectNetwork(request.engine, **network));
  return network.status();
}

absl::Status RemoveNetwork(const ApiRequest& request) {
  const absl::StatusOr<const DockerNetwork*> found = request.engine.FindNetwork(request.name);
  if (!found.ok()) return found.status();
  const DockerNetwork network = **found;
  if (network.is_predefined()) {
    return absl::PermissionDeniedError(Concat(network.name, " is a pre-defined network and cannot be removed"));
  }
  if (HasRunningMembers(request.engine, network)) {
    return absl::PermissionDeniedError(
        Concat("error while removing network: network ", network.name, " id ", network.id, " has active endpoints"));
  }
  std::erase_if(request.engine.networks, [&](const DockerNetwork& each) { return each.id == network.id; });
  request.call->Respond(204);
  return absl::OkStatus();
}

absl::Status PruneNetworks(const ApiRequest& request) {
  const absl::StatusOr<ListFilters> filters = ListFilters::Parse(request.call->Query("filters"), {});
  if (!filters.ok()) return filters.status();
  WordList removed;
  std::erase_if(request.engine.networks, [&](const DockerNetwork& each) {
    const bool stays = each.is_predefined() || HasRunningMembers(request.engine, each) ||
                       !filters->HasLabels(Field(each.request, "Labels"));
    if (!stays) removed.push_back(each.name);
    return !stays;
  });
  request.Respond(200, Json::ObjectOf({{"NetworksDeleted", ListOf(removed)}}));
  return absl::OkStatus();
}

void Disconnect(EngineState* engine, const ContainerPtr& container, const DockerNetwork& network) {
  WordList lost = PeersOf(*engine, *container);
  container->aliases.erase(network.id);
  for (const std::string& kept : PeersOf(*engine, *container)) std::erase(lost, kept);
  if (lost.empty() || !container->is_running()) return;
  Json grudge = Json::Object();
  for (const auto& [node, peers] : GrudgeBetween(container->spec.name, lost)) grudge.Set(node, ListOf(peers));
  const Fault partition = {{}, act_name::kStartPartition, "one", Json::ObjectOf({{"grudge", std::move(grudge)}})};
  Lifecycle(engine, container).BeginFault(network.name, partition, "disconnected");
}

absl::Status ChangeMembership(const ApiRequest& request) {
  EngineState& engine = request.engine;
  const absl::StatusOr<const DockerNetwork*> network = engine.FindNetwork(request.name);
  if (!network.ok()) return network.status();
  const absl::StatusOr<ContainerPtr> found = engine.FindContainer(TextField(request.body, "Container"));
  if (!found.ok()) return found.status();
  DockerContainer& container = **found;
  const std::string& name = (*network)->name;
  const bool is_member = container.aliases.contains((*network)->id);
  if (container.settings().network.is_isolated) {
    return absl::UnimplementedError("A container that was created without a network cannot change its networks.");
  }
  if (request.call->path.ends_with("/disconnect")) {
    if (!is_member)
      return absl::InternalError(Concat("container ", container.id, " is not connected to network ", name));
    Disconnect(&engine, *found, **network);
  } else if (is_member && container.is_running()) {
    return absl::PermissionDeniedError(
        Concat("endpoint with name ", container.name, " already exists in network ", name));
  } else {
    absl::Status joined = JoinNetwork(**network, Field(request.body, "EndpointConfig"), &container);
    if (!joined.ok()) return joined;
    Lifecycle(&engine, *found).EndFault(name, "connected");
  }
  Rewire(&engine);
  request.call->Respond(200);
  return absl::OkStatus();
}

}  // namespace

absl::Span<const ApiRoute> NetworkRoutes() {
  static constexpr ApiRoute kRoutes[] = {
      {"DELETE", "/networks/*", RemoveNetwork},
      {"GET", "/networks", ListNetworks},
      {"GET", "/networks/", ListNetworks},
      {"GET", "/networks/*", GetNetwork},
      {"POST", "/networks/*/connect", ChangeMembership},
      {"POST", "/networks/*/disconnect", ChangeMembership},
      {"POST", "/networks/create", CreateNetwork},
      {"POST", "/networks/prune", PruneNetworks},
  };
  return kRoutes;
}

}  // namespace gyre::docker
