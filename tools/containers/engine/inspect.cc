#include "tools/containers/engine/inspect.h"

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/containers/engine/wiring.h"

namespace gyre::docker {
namespace {

using ContainerState = DockerContainer::State;

Json ImageConfigOf(const DockerContainer& container) {
  return Field(ParseJson(container.image.description).value_or(Json()), "config");
}

std::string MacAddressOf(const DockerContainer& container) {
  return absl::StrFormat("02:42:ac:11:00:%02x", container.node + 1);
}

// Docker lists a port without an address once for each IP version.
WordList AddressesOf(const PortBinding& binding) {
  return binding.address.empty() ? WordList{"0.0.0.0", "::"} : WordList{binding.address};
}

Json PortMapOf(const DockerContainer& container) {
  Json ports = Json::Object();
  if (!container.is_running()) return ports;
  for (const auto& [inner, bindings] : container.ports) {
    Json::Array list;
    for (const PortBinding& binding : bindings) {
      for (const std::string& address : AddressesOf(binding)) {
        list.push_back(Json::ObjectOf({{"HostIp", address}, {"HostPort", Concat(binding.port)}}));
      }
    }
    ports.Set(inner, list.empty() ? Json() : Json(std::move(list)));
  }
  return ports;
}

Json AddressFields(const DockerContainer& container, bool has_address) {
  return Json::ObjectOf({{"EndpointID", has_address ? container.id : ""},
                         {"Gateway", has_address ? AddressTextOf(0) : ""},
                         {"IPAddress", has_address ? AddressTextOf(container.node) : ""},
                         {"IPPrefixLen", has_address ? kSubnetBits : 0},
                         {"IPv6Gateway", ""},
                         {"GlobalIPv6Address", ""},
                         {"GlobalIPv6PrefixLen", 0},
                         {"MacAddress", has_address ? MacAddressOf(container) : ""}});
}

Json EndpointsOf(const EngineState& engine, const DockerContainer& container) {
  Json endpoints = Json::Object();
  for (const DockerNetwork& network : engine.networks) {
    const auto aliases = container.aliases.find(network.id);
    if (aliases == container.aliases.end()) continue;
    Json endpoint = AddressFields(container, container.is_running() && network.name != "none");
    endpoint.Set("NetworkID", network.id);
    endpoint.Set("Aliases", ListOf(aliases->second));
    endpoints.Set(network.name, std::move(endpoint));
  }
  return endpoints;
}

Json StateOf(const DockerContainer& container) {
  Json state = Json::ObjectOf({{"Status", StateName(container)},
                               {"Running", container.is_running()},
                               {"Paused", container.state == ContainerState::kPaused},
                               {"Restarting", container.state == ContainerState::kRestarting},
                               {"OOMKilled", false},
                               {"Dead", false},
                               {"Pid", container.pid},
                               {"ExitCode", container.exit_code},
                               {"Error", container.error},
                               {"StartedAt", TimeText(container.started_at)},
                               {"FinishedAt", TimeText(container.finished_at)}});
  const HealthState& health = container.health;
  if (health.status.empty()) return state;
  state.Set(
      "Health",
      Json::ObjectOf({{"Status", health.status}, {"FailingStreak", int64_t{health.failures}}, {"Log", health.log}}));
  return state;
}

Json ConfigOf(const DockerContainer& container) {
  const Json image = ImageConfigOf(container);
  const Json& request = container.request;
  const auto inherited = [&](const char* name) {
    return Field(IsUnused(Field(request, name)) ? image : request, name);
  };
  WordList variables;
  for (const auto& [name, value] : container.spec.program.env) {
    if (name != "HOSTNAME" && name != "HOME") variables.push_back(Concat(name, "=", value));
  }
  Json exposed = Json::Object();
  for (const auto& [inner, bindings] : container.ports) exposed.Set(inner, Json::Object());
  const bool has_entrypoint = !IsUnused(Field(request, "Entrypoint"));
  Json config = Json::ObjectOf(
      {{"Hostname", container.settings().host_name},
       {"Domainname", TextField(request, "Domainname")},
       {"User", TextField(TextField(request, "User").empty() ? image : request, "User")},
       {"ExposedPorts", std::move(exposed)},
       {"Env", ListOf(variables)},
       {"Cmd", ListOf(WordsField(has_entrypoint || !IsUnused(Field(request, "Cmd")) ? request : image, "Cmd"))},
       {"Entrypoint", ListOf(WordsField(has_entrypoint ? request : image, "Entrypoint"))},
       {"Image", TextField(request, "Image")},
       {"WorkingDir", container.settings().directory},
       {"Labels", LabelsOf(container)}});
  for (const char* name : {"AttachStdin", "AttachStdout", "AttachStderr", "Tty", "OpenStdin", "StdinOnce"}) {
    config.Set(name, BoolField(request, name));
  }
  for (const char* name : {"Healthcheck", "StopSignal", "StopTimeout", "Volumes"}) {
    if (!inherited(name).is_null()) config.Set(name, inherited(name));
  }
  return config;
}

Json HostConfigOf(const DockerContainer& container) {
  Json config = Json::ObjectOf({{"NetworkMode", "bridge"},
                                {"PortBindings", Json::Object()},
                                {"RestartPolicy", Json::ObjectOf({{"Name", "no"}, {"MaximumRetryCount", 0}})},
                                {"LogConfig", Json::ObjectOf({{"Type", "json-file"}, {"Config", Json::Object()}})},
                                {"AutoRemove", false},
                                {"Privileged", false},
                                {"Memory", 0},
                                {"NanoCpus", 0}});
  for (const auto& [name, value] : MapField(container.request, "HostConfig")) {
    const bool is_default_log = name == "LogConfig" && TextField(value, "Type").empty();
    if (!value.is_null() && value != Json("") && value != Json("default") && !is_default_log) config.Set(name, value);
  }
  return config;
}

std::string StatusText(const EngineState& engine, const DockerContainer& container) {
  const auto since = [&](int64_t time) { return Concat((engine.RealTime() - time) / 1'000'000'000, " seconds"); };
  if (container.state == ContainerState::kCreated) return "Created";
  if (container.state == ContainerState::kExited || container.state == ContainerState::kRestarting) {
    return Concat(container.is_running() ? "Restarting (" : "Exited (", container.exit_code, ") ",
                  since(container.finished_at), " ago");
  }
  const std::string& health = container.health.status;
  const std::string detail = container.state == ContainerState::kPaused ? "Paused"
                             : health == "starting"                     ? "health: starting"
                                                                        : health;
  return Concat("Up ", since(container.started_at), detail.empty() ? "" : Concat(" (", detail, ")"));
}

}  // namespace

std::string StateName(const DockerContainer& container) {
  constexpr const char* kNames[] = {"created", "running", "paused", "restarting", "exited", "removing"};
  return kNames[static_cast<size_t>(container.state)];
}

Json LabelsOf(const DockerContainer& container) {
  Json labels = MapField(ImageConfigOf(container), "Labels");
  for (const auto& [name, value] : MapField(container.request, "Labels")) labels.Set(name, value);
  return labels;
}

Json InspectContainer(const EngineState& engine, const DockerContainer& container) {
  const bool is_in_bridge = container.aliases.contains(engine.networks[0].id);
  Json network = AddressFields(container, container.is_running() && is_in_bridge);
  network.Set("Bridge", "");
  network.Set("SandboxID", container.id);
  network.Set("Ports", PortMapOf(container));
  network.Set("Networks", EndpointsOf(engine, container));
  return Json::ObjectOf({{"Id", container.id},
                         {"Created", TimeText(container.created_at)},
                         {"Path", container.spec.program.bin},
                         {"Args", ListOf(container.spec.program.args)},
                         {"State", StateOf(container)},
                         {"Image", container.image.digest},
                         {"Name", Concat("/", container.name)},
                         {"RestartCount", container.restart.restarts()},
                         {"Driver", "overlayfs"},
                         {"Platform", "linux"},
                         {"HostConfig", HostConfigOf(container)},
                         {"Mounts", container.mounts},
                         {"Config", ConfigOf(container)},
                         {"NetworkSettings", std::move(network)}});
}

Json ContainerSummary(const EngineState& engine, const DockerContainer& container) {
  Json::Array ports;
  for (const auto& [inner, bindings] : container.is_running() ? container.ports : decltype(container.ports)()) {
    Json port = Json::ObjectOf({{"PrivatePort", std::stoi(inner)}, {"Type", inner.substr(inner.find('/') + 1)}});
    if (bindings.empty()) ports.push_back(port);
    for (const PortBinding& binding : bindings) {
      port.Set("PublicPort", int{binding.port});
      for (const std::string& address : AddressesOf(binding)) {
        port.Set("IP", address);
        ports.push_back(port);
      }
    }
  }
  const Program& program = container.spec.program;
  return Json::ObjectOf(
      {{"Id", container.id},
       {"Names", ListOf({Concat("/", container.name)})},
       {"Image", TextField(container.request, "Image")},
       {"ImageID", container.image.digest},
       {"Command", Concat(program.bin, program.args.empty() ? "" : " ", absl::StrJoin(program.args, " "))},
       {"Created", container.created_at / 1'000'000'000},
       {"Ports", std::move(ports)},
       {"Labels", LabelsOf(container)},
       {"State", StateName(container)},
       {"Status", StatusText(engine, container)},
       {"HostConfig", Json::ObjectOf({{"NetworkMode", Field(HostConfigOf(container), "NetworkMode")}})},
       {"NetworkSettings", Json::ObjectOf({{"Networks", EndpointsOf(engine, container)}})},
       {"Mounts", container.mounts}});
}

Json InspectNetwork(const EngineState& engine, const DockerNetwork& network) {
  Json members = Json::Object();
  for (const ContainerPtr& each : engine.containers) {
    if (!each->is_running() || !each->aliases.contains(network.id)) continue;
    members.Set(each->id, Json::ObjectOf({{"Name", each->name},
                                          {"EndpointID", each->id},
                                          {"MacAddress", MacAddressOf(*each)},
                                          {"IPv4Address", Concat(AddressTextOf(each->node), "/", kSubnetBits)},
                                          {"IPv6Address", ""}}));
  }
  const char* const driver = network.name == "host" ? "host" : network.name == "none" ? "null" : "bridge";
  const Json subnet = Json::ObjectOf({{"Subnet", kSubnet}, {"Gateway", AddressTextOf(0)}});
  return Json::ObjectOf({{"Name", network.name},
                         {"Id", network.id},
                         {"Created", TimeText(network.created_at)},
                         {"Scope", "local"},
                         {"Driver", driver},
                         {"EnableIPv6", false},
                         {"IPAM", Json::ObjectOf({{"Driver", "default"}, {"Config", Json::Array{subnet}}})},
                         {"Internal", BoolField(network.request, "Internal")},
                         {"Attachable", BoolField(network.request, "Attachable")},
                         {"Ingress", false},
                         {"Containers", std::move(members)},
                         {"Options", MapField(network.request, "Options")},
                         {"Labels", MapField(network.request, "Labels")}});
}

}  // namespace gyre::docker
