#include "tools/run/node_json.h"

#include <algorithm>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/containers/images/image_config.h"
#include "tools/run/container_json.h"
#include "tools/run/summary.h"
#include "workloads/program.h"

namespace gyre {
namespace {

std::string StringIn(const Json& json, const char* name) {
  const Texts texts = TextsIn(json, name);
  return texts.size() == 1 ? texts[0] : "";
}

bool IsTrueIn(const Json& json, const char* name) { return json.Find(name) != nullptr && *json.Find(name) == true; }

bool IsUsersClient(const NodeConfig& node) { return node.traits.is_client && node.traits.paces_itself; }

absl::Status WrongField(std::string_view field, std::string_view why) {
  return absl::InvalidArgumentError(Concat("has an invalid '", field, "': ", why));
}

void WriteArguments(const Program& program, Json* json) {
  json->Set("args", JsonList(program.args));
  if (!program.interpreter.empty()) json->Set("interpreter", JsonList(program.interpreter));
}

void ReadArguments(const Json& json, Program* program) {
  program->args = TextsIn(json, "args");
  program->interpreter = TextsIn(json, "interpreter");
}

// `env` is left out if it equals the environment of --bin, unless the node is a container.
void WriteProgram(const NodeConfig& node, const RunConfig& config, Json* json) {
  json->Set("bin", node.program->bin);
  if (node.container.has_value() || node.program->env != config.program.env) {
    json->Set("env", ShowOption({}, node.program->env));
  }
  WriteArguments(*node.program, json);
}

absl::Status ReadProgram(const char* field, const Json& json, const Environment& usual, NodeConfig* node) {
  const Json* bin = json.Find("bin");
  if (bin == nullptr || !bin->is_string()) return WrongField(field, Concat(node->name, " has no program"));
  Program& program = node->program.emplace(Program{.bin = bin->AsString(), .env = usual});
  ReadArguments(json, &program);
  if (json.Find("env") == nullptr) return absl::OkStatus();
  const absl::Status env = ReadOption({}, TextsIn(json, "env"), &program.env);
  return env.ok() ? env : WrongField(field, ToStd(env.message()));
}

absl::Status ReadHostProgram(const char* field, const Json& json, const RunConfig& config, NodeConfig* node) {
  absl::Status status = ReadProgram(field, json, config.program.env, node);
  if (!status.ok()) return status;
  for (const auto& [name, value] : json.AsObject()) {
    if (name == "bin" || name == "env" || name == "args" || name == "interpreter") continue;
    return absl::InvalidArgumentError(
        Concat("has '", EscapeForTerminal(name), "', which this version of gyre does not support"));
  }
  return status;
}

absl::Status ReadOwnProgram(const std::string& name, const Json& json, RunConfig* config) {
  NodeConfig* node = FindNode(config->nodes, name);
  if (node == nullptr) return WrongField("programs", Concat("the run has no node '", EscapeForTerminal(name), "'"));
  if (!config->provenance.compose.empty()) node->traits = node_kind::kAdapter;  // unless `test` names the node
  return ReadHostProgram("programs", json, *config, node);
}

absl::Status ReadClient(const std::string& name, const Json& json, RunConfig* config) {
  return ReadHostProgram("clients", json, *config, &AddNode({name, node_kind::kClient}, &config->nodes));
}

absl::Status ReadContainer(const std::string& name, const Json& json, RunConfig* config) {
  absl::StatusOr<Container> container = ContainerFromJson(json);
  if (!container.ok()) {
    return absl::InvalidArgumentError(
        Concat("is invalid: the container ", EscapeForTerminal(name), " ", container.status().message()));
  }
  NodeConfig* node = FindNode(config->nodes, name);
  if (node == nullptr) return WrongField("containers", Concat("the run has no node '", EscapeForTerminal(name), "'"));
  node->container = *std::move(container);
  return ReadProgram("containers", json, {}, node);
}

Json VersionOf(const NodeConfig& node, const RunConfig& config) {
  Json fields = node.container.has_value() ? ToJson(*node.container) : Json(Json::Object());
  WriteProgram(node, config, &fields);
  return fields;
}

// The programs of the nodes that are in the group, by name.
Json WriteGroup(const RunConfig& config, bool (*is_in_group)(const NodeConfig&)) {
  Json::Object group;
  for (const NodeConfig* node : SortedByName(config.nodes)) {
    if (node->program.has_value() && is_in_group(*node)) group.emplace_back(node->name, VersionOf(*node, config));
  }
  return group.empty() ? Json() : Json(std::move(group));
}

absl::Status ReadGroup(const char* field, const Json& group, RunConfig* config,
                       absl::Status (*read)(const std::string&, const Json&, RunConfig*)) {
  if (!group.is_object()) return WrongField(field, "it is not an object");
  absl::Status status;
  for (const auto& [name, node] : group.AsObject()) status.Update(read(name, node, config));
  return status;
}

}  // namespace

Json JsonList(const Texts& texts) { return Json::Array(texts.begin(), texts.end()); }

Texts TextsIn(const Json& json, const char* name) {
  const Json* list = json.Find(name);
  return list == nullptr ? Texts() : TextsOf(*list);
}

Json WritePrograms(const RunConfig& config) {
  return WriteGroup(config, [](const NodeConfig& node) { return !node.container && !node.traits.is_client; });
}

Json WriteClients(const RunConfig& config) {
  return WriteGroup(config, [](const NodeConfig& node) { return !node.container && node.traits.is_client; });
}

Json WriteContainers(const RunConfig& config) {
  return WriteGroup(config, [](const NodeConfig& node) { return node.container.has_value(); });
}

Json WriteCommand(const RunConfig& config) {
  const NodeConfig* node = FindNode(config.nodes, &NodeTraits::is_standalone);
  if (node == nullptr) return {};
  const UserCommand workspace = node->workspace.value_or(UserCommand());
  Json command = Json::ObjectOf({{"directory", workspace.directory},
                                 {"hidden", JsonList(workspace.hidden)},
                                 {"date", ShowOption({}, Date{workspace.date.value_or(0)})},
                                 {"words", JsonList(config.provenance.run_words)},
                                 {"aimed", config.has_aimed_pauses}});
  if (const RunConfig::RunnerStart& start = config.runner_start; start.loads > 0) {
    command.Set("runner-start", Json::ObjectOf({{"loads", uint64_t{start.loads}}, {"seed", start.seed}}));
  }
  if (const std::optional<MachineChoice>& machine = config.machine) {
    command.Set("machine", Json::ObjectOf({{"keeps-date", machine->keeps_date}, {"keeps-cpus", machine->keeps_cpus}}));
  }
  return command;
}

Json WriteTest(const RunConfig& config) {
  const NodeConfig* node = FindNode(config.nodes, &NodeTraits::runs_test);
  if (node == nullptr || node->traits.is_standalone) return {};
  const UserCommand workspace = node->workspace.value_or(UserCommand());
  return Json::ObjectOf({{"typed", config.provenance.clients.empty() ? "" : config.provenance.clients[0]},
                         {"node", node->name},
                         {"variables", JsonList(node->test.variables)},
                         {"words", JsonList(node->test.words)},
                         {"directory", workspace.directory},
                         {"hidden", JsonList(workspace.hidden)},
                         {"service", node->container.has_value() && node->traits.program_is_test}});
}

Json WriteOldNodes(const RunConfig& config) {
  Json::Object nodes;
  for (const NodeConfig& node : config.old_nodes) nodes.emplace_back(node.name, VersionOf(node, config));
  return nodes.empty() ? Json()
                       : Json::ObjectOf({{"typed", config.provenance.upgrade_from}, {"nodes", std::move(nodes)}});
}

Json WriteWorkloadProgram(const RunConfig& config) {
  const NodeConfig* workload = FindNode(config.nodes, &NodeTraits::defines_operations);
  if (workload == nullptr) return {};
  return Json::ObjectOf({{"version", kWorkloadProtocolVersion},
                         {"typed", config.provenance.workload},
                         {"node", workload->name},
                         {"nodes", JsonList(config.asked)},
                         {"directory", workload->workspace->directory},
                         {"hidden", JsonList(workload->workspace->hidden)}});
}

Json WriteProperties(const RunConfig& config) {
  if (!config.properties.has_value()) return {};
  const auto& [program, directory] = *config.properties;
  Json json = Json::ObjectOf({{"typed", config.provenance.properties},
                              {"directory", directory},
                              {"bin", program.bin},
                              {"env", ShowOption({}, program.env)}});
  WriteArguments(program, &json);
  return json;
}

absl::Status ReadProperties(const Json& json, RunConfig* config) {
  NodeConfig holder = {.name = "it"};
  if (absl::Status status = ReadProgram("properties", json, {}, &holder); !status.ok()) return status;
  config->properties = {*std::move(holder.program), StringIn(json, "directory")};
  config->provenance.properties = StringIn(json, "typed");
  return absl::OkStatus();
}

Json WriteClientPlace(const RunConfig& config) {
  const auto client = std::ranges::find_if(config.nodes, IsUsersClient);
  if (client == config.nodes.end()) return {};
  const UserCommand workspace = client->workspace.value_or(UserCommand());
  return Json::ObjectOf({{"typed", JsonList(config.provenance.clients)},
                         {"directory", workspace.directory},
                         {"hidden", JsonList(workspace.hidden)}});
}

absl::Status ReadPrograms(const Json& json, RunConfig* config) {
  return ReadGroup("programs", json, config, ReadOwnProgram);
}

absl::Status ReadClients(const Json& json, RunConfig* config) { return ReadGroup("clients", json, config, ReadClient); }

absl::Status ReadContainers(const Json& json, RunConfig* config) {
  return ReadGroup("containers", json, config, ReadContainer);
}

absl::Status ReadClientPlace(const Json& json, RunConfig* config) {
  config->provenance.clients = TextsIn(json, "typed");
  for (NodeConfig& node : config->nodes) {
    if (!IsUsersClient(node) || StringIn(json, "directory").empty()) continue;
    node.workspace = {StringIn(json, "directory"), TextsIn(json, "hidden")};
  }
  return absl::OkStatus();
}

absl::Status ReadCommand(const Json& json, RunConfig* config) {
  if (StringIn(json, "directory").empty() || StringIn(json, "date").empty()) {
    return WrongField("command", "it needs a directory and a date");
  }
  Date date;
  const absl::Status status = ReadOption({}, TextsIn(json, "date"), &date);
  if (!status.ok()) return WrongField("command", ToStd(status.message()));
  config->provenance.run_words = TextsIn(json, "words");
  config->has_aimed_pauses = IsTrueIn(json, "aimed");
  if (const Json* machine = json.Find("machine")) {
    config->machine = {IsTrueIn(*machine, "keeps-date"), IsTrueIn(*machine, "keeps-cpus")};
  }
  if (const Json* start = json.Find("runner-start")) {
    const Json* loads = start->Find("loads");
    const Json* seed = start->Find("seed");
    if (loads == nullptr || seed == nullptr || !IsCount(*loads) || !IsCount(*seed) || loads->AsUint() > UINT32_MAX) {
      return WrongField("command", "its runner-start needs the numbers loads and seed");
    }
    config->runner_start = {static_cast<uint32_t>(loads->AsUint()), seed->AsUint()};
  }
  for (NodeConfig& node : config->nodes) {
    if (node.container.has_value()) continue;
    node.traits = node_kind::kCommand;
    node.workspace = {StringIn(json, "directory"), TextsIn(json, "hidden"), date.seconds};
  }
  return absl::OkStatus();
}

absl::Status ReadWorkloadProgram(const Json& json, RunConfig* config) {
  if (json.Find("version") == nullptr || *json.Find("version") != Json(kWorkloadProtocolVersion)) {
    return WrongField("workload-program", Concat("this gyre only runs version ", kWorkloadProtocolVersion));
  }
  NodeConfig* node = FindNode(config->nodes, StringIn(json, "node"));
  if (node == nullptr || !node->traits.is_client || StringIn(json, "directory").empty()) {
    return WrongField("workload-program", "it needs a client node and a directory");
  }
  node->traits = node_kind::kWorkload;
  node->workspace = {StringIn(json, "directory"), TextsIn(json, "hidden")};
  config->provenance.workload = StringIn(json, "typed");
  config->asked = TextsIn(json, "nodes");
  return absl::OkStatus();
}

absl::Status ReadTest(const Json& json, RunConfig* config) {
  NodeConfig* node = FindNode(config->nodes, StringIn(json, "node"));
  if (node == nullptr || TextsIn(json, "words").empty()) return WrongField("test", "it needs a node and words");
  config->provenance.clients = {StringIn(json, "typed")};
  node->traits = IsTrueIn(json, "service") ? node_kind::kTestService : node_kind::kTest;
  node->test = {TextsIn(json, "variables"), TextsIn(json, "words")};
  if (!node->container.has_value()) node->workspace = {StringIn(json, "directory"), TextsIn(json, "hidden")};
  return absl::OkStatus();
}

Json WriteDocker(const RunConfig& config) {
  if (!HasNode(config, &NodeTraits::creates_containers)) return {};
  Json images = Json::Object();
  for (const auto& [name, image] : config.images) {
    Json fields = ParseJson(image.description).value_or(Json::Object());
    fields.Set("digest", image.digest);
    images.Set(name, std::move(fields));
  }
  return Json::ObjectOf({{"images", std::move(images)}});
}

absl::Status ReadDocker(const Json& json, RunConfig* config) {
  const Json* const images = json.Find("images");
  if (images == nullptr || !images->is_object() || !HasNode(*config, &NodeTraits::is_standalone)) {
    return WrongField("docker", "it needs images and a command");
  }
  for (const auto& [name, fields] : images->AsObject()) {
    const Texts digest = TextsIn(fields, "digest");
    if (digest.size() != 1) {
      return absl::InvalidArgumentError(Concat("has no digest for the image ", EscapeForTerminal(name)));
    }
    config->images[name] = {digest[0], ImageDescription(fields.Dump())};
  }
  for (NodeConfig& node : config->nodes) {
    node.traits.is_created = node.container.has_value();
    node.traits.creates_containers = node.traits.is_standalone;
  }
  return absl::OkStatus();
}

absl::Status ReadServe(const Json& json, RunConfig* config) {
  for (NodeConfig& node : config->nodes) {
    node.traits.listens = node.traits.is_server && json == Json(true);
    if (node.traits.listens) node.service = {.is_counted = true};
  }
  return absl::OkStatus();
}

Json WriteServices(const RunConfig& config) {
  // The field `serve` implies these.
  const auto is_implied = [](const NodeConfig& node) {
    return !node.service || (node.service->is_counted && !node.service->setup && !node.service->restarts);
  };
  if (std::ranges::all_of(config.nodes, is_implied)) return {};
  Json::Object services;
  for (const NodeConfig& node : config.nodes) {
    if (!node.service.has_value()) continue;
    Json fields = Json::ObjectOf({{"rank", node.service->rank}, {"restarts", node.service->restarts}});
    if (node.service->is_counted) fields.Set("counted", true);
    if (node.service->setup)
      fields.Set("setup", VersionOf({.name = node.name, .program = node.service->setup}, config));
    services.emplace_back(node.name, std::move(fields));
  }
  return services;
}

absl::Status ReadServices(const Json& json, RunConfig* config) {
  for (NodeConfig& node : config->nodes) {
    if (!node.traits.listens) continue;
    const Json* fields = json.Find(node.name);
    const Json* rank = fields == nullptr ? nullptr : fields->Find("rank");
    if (rank == nullptr || !IsCount(*rank))
      return WrongField("services", Concat(EscapeForTerminal(node.name), " needs a rank"));
    NodeConfig setup = {node.name};
    if (fields->Find("setup") != nullptr) {
      if (absl::Status status = ReadHostProgram("services", *fields->Find("setup"), *config, &setup); !status.ok())
        return status;
    }
    node.service =
        ServiceSettings{rank->AsUint(), setup.program, IsTrueIn(*fields, "restarts"), IsTrueIn(*fields, "counted")};
  }
  return absl::OkStatus();
}

absl::Status ReadOldNodes(const Json& json, RunConfig* config) {
  constexpr char kField[] = "upgrade-from";
  const Json* nodes = json.Find("nodes");
  if (nodes == nullptr || !nodes->is_object()) return WrongField(kField, "it needs nodes");
  config->provenance.upgrade_from = StringIn(json, "typed");
  for (const auto& [name, fields] : nodes->AsObject()) {
    const NodeConfig* node = FindNode(config->nodes, name);
    if (node == nullptr || !node->traits.is_server) {
      return WrongField(kField, Concat("the run has no server '", EscapeForTerminal(name), "'"));
    }
    NodeConfig& old = config->old_nodes.emplace_back(NodeConfig{name});
    if (absl::Status status = ReadProgram(kField, fields, config->program.env, &old); !status.ok()) return status;
    if (!node->container.has_value()) continue;
    absl::StatusOr<Container> container = ContainerFromJson(fields);
    if (!container.ok()) return WrongField(kField, Concat(EscapeForTerminal(name), " ", container.status().message()));
    old.container = *std::move(container);
  }
  return absl::OkStatus();
}

}  // namespace gyre
