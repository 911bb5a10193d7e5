#include "tools/run/node_json.h"

#include <utility>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/run/container_json.h"
#include "workloads/program.h"

namespace gyre {
namespace {

Json JsonList(const Texts& texts) { return Json::Array(texts.begin(), texts.end()); }

std::string StringIn(const Json& json, const char* name) {
  const Texts texts = TextsIn(json, name);
  return texts.size() == 1 ? texts[0] : "";
}

bool IsTrueIn(const Json& json, const char* name) { return json.Find(name) != nullptr && *json.Find(name) == true; }

absl::Status WrongField(std::string_view field, std::string_view why) {
  return absl::InvalidArgumentError(Concat("has an invalid '", field, "': ", why));
}

// `env` is left out if it equals the environment of --bin, unless the node is a container.
void WriteProgram(const NodeConfig& node, const RunConfig& config, Json* json) {
  json->Set("bin", node.program->bin);
  if (node.container.has_value() || node.program->env != config.program.env) {
    json->Set("env", ShowOption({}, node.program->env));
  }
  WriteArguments(*node.program, json);
}

void WriteTest(const NodeConfig& node, const RunConfig& config, Json* json) {
  const UserCommand workspace = node.workspace.value_or(UserCommand());
  if (node.lifetime == NodeConfig::Lifetime::kTimeLimit) {
    json->Set("command", Json::ObjectOf({{"directory", workspace.directory},
                                         {"hidden", JsonList(workspace.hidden)},
                                         {"date", ShowOption({}, Date{workspace.date.value_or(0)})},
                                         {"words", JsonList(config.typed.run_words)},
                                         {"aimed", config.has_aimed_pauses}}));
    return;
  }
  json->Set("test",
            Json::ObjectOf({{"typed", config.typed.clients.empty() ? "" : config.typed.clients[0]},
                            {"node", node.name},
                            {"variables", JsonList(node.test.variables)},
                            {"words", JsonList(node.test.words)},
                            {"directory", workspace.directory},
                            {"hidden", JsonList(workspace.hidden)},
                            {"service", node.container.has_value() && node.lifetime == NodeConfig::Lifetime::kTest}}));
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
  if (!config->compose.empty()) node->role = NodeConfig::Role::kAdapter;  // unless `test` names the node
  return ReadHostProgram("programs", json, *config, node);
}

absl::Status ReadClient(const std::string& name, const Json& json, RunConfig* config) {
  return ReadHostProgram("clients", json, *config, &AddNode({name, NodeConfig::Role::kClient}, &config->nodes));
}

absl::Status ReadContainer(const std::string& name, const Json& json, RunConfig* config) {
  absl::StatusOr<Container> container = ContainerFromJson(json);
  if (!container.ok()) {
    return absl::InvalidArgumentError(
        Concat("is invalid: the container ", EscapeForTerminal(name), " ", container.status().message()));
  }
  NodeConfig* node = FindNode(config->nodes, name);
  if (node == nullptr) {  // earlier releases kept the containers that the shrinker had removed
    config->stack.left_out.push_back(name);
    return absl::OkStatus();
  }
  node->container = *std::move(container);
  return ReadProgram("containers", json, {}, node);
}

absl::Status ReadClientPlace(const Json& json, RunConfig* config) {
  if (StringIn(json, "directory").empty()) return WrongField("client-place", "it needs a directory");
  config->typed.clients = TextsIn(json, "typed");
  for (NodeConfig& node : config->nodes) {
    if (node.is_client()) node.workspace = {StringIn(json, "directory"), TextsIn(json, "hidden")};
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
  config->typed.run_words = TextsIn(json, "words");
  config->has_aimed_pauses = IsTrueIn(json, "aimed");
  for (NodeConfig& node : config->nodes) {
    node.role = NodeConfig::Role::kTest;
    node.lifetime = NodeConfig::Lifetime::kTimeLimit;
    node.workspace = {StringIn(json, "directory"), TextsIn(json, "hidden"), date.seconds};
  }
  return absl::OkStatus();
}

absl::Status ReadWorkloadProgram(const Json& json, RunConfig* config) {
  if (json.Find("version") == nullptr || *json.Find("version") != Json(kWorkloadProtocolVersion)) {
    return WrongField("workload-program", Concat("this gyre only runs version ", kWorkloadProtocolVersion));
  }
  NodeConfig* node = FindNode(config->nodes, StringIn(json, "node"));
  if (node == nullptr || !node->is_client() || StringIn(json, "directory").empty()) {
    return WrongField("workload-program", "it needs a client node and a directory");
  }
  node->role = NodeConfig::Role::kWorkload;
  node->workspace = {StringIn(json, "directory"), TextsIn(json, "hidden")};
  config->typed.workload = StringIn(json, "typed");
  config->asked = TextsIn(json, "nodes");
  return absl::OkStatus();
}

absl::Status ReadTest(const Json& json, RunConfig* config) {
  NodeConfig* node = FindNode(config->nodes, StringIn(json, "node"));
  if (node == nullptr || TextsIn(json, "words").empty()) return WrongField("test", "it needs a node and words");
  config->typed.clients = {StringIn(json, "typed")};
  node->role = NodeConfig::Role::kTest;
  node->test = {TextsIn(json, "variables"), TextsIn(json, "words")};
  if (!node->container.has_value() || IsTrueIn(json, "service")) node->lifetime = NodeConfig::Lifetime::kTest;
  if (!node->container.has_value()) node->workspace = {StringIn(json, "directory"), TextsIn(json, "hidden")};
  return absl::OkStatus();
}

Json VersionOf(const NodeConfig& node, const RunConfig& config) {
  Json fields = node.container.has_value() ? ToJson(*node.container) : Json(Json::Object());
  WriteProgram(node, config, &fields);
  return fields;
}

absl::Status ReadOldNodes(const Json& json, RunConfig* config) {
  constexpr char kField[] = "upgrade-from";
  const Json* nodes = json.Find("nodes");
  if (nodes == nullptr || !nodes->is_object()) return WrongField(kField, "it needs nodes");
  config->typed.upgrade_from = StringIn(json, "typed");
  for (const auto& [name, fields] : nodes->AsObject()) {
    const NodeConfig* node = FindNode(config->nodes, name);
    if (node == nullptr || node->role != NodeConfig::Role::kServer) {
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

}  // namespace

Texts TextsIn(const Json& json, const char* name) {
  const Json* list = json.Find(name);
  return list == nullptr ? Texts() : TextsOf(*list);
}

void WriteArguments(const Program& program, Json* json) {
  json->Set("args", JsonList(program.args));
  if (!program.interpreter.empty()) json->Set("interpreter", JsonList(program.interpreter));
}

void ReadArguments(const Json& json, Program* program) {
  program->args = TextsIn(json, "args");
  program->interpreter = TextsIn(json, "interpreter");
}

void WriteNodes(const RunConfig& config, Json* json) {
  Json::Object programs;
  Json::Object clients;
  Json::Object containers;
  for (const NodeConfig* node : SortedByName(config.nodes)) {
    if (!node->program.has_value()) continue;
    Json::Object& group = node->container.has_value() ? containers : node->is_client() ? clients : programs;
    group.emplace_back(node->name, VersionOf(*node, config));
  }
  if (!programs.empty()) json->Set("programs", std::move(programs));
  if (!clients.empty()) json->Set("clients", std::move(clients));
  if (!containers.empty()) json->Set("containers", std::move(containers));
  if (const NodeConfig* test = FindNode(config.nodes, NodeConfig::Role::kTest)) WriteTest(*test, config, json);
  Json::Object old_nodes;
  for (const NodeConfig& node : config.old_nodes) old_nodes.emplace_back(node.name, VersionOf(node, config));
  if (!old_nodes.empty()) {
    json->Set("upgrade-from", Json::ObjectOf({{"typed", config.typed.upgrade_from}, {"nodes", std::move(old_nodes)}}));
  }
  if (config.serves) json->Set("serve", true);
  if (const NodeConfig* workload = WorkloadNodeOf(config)) {
    json->Set("workload-program", Json::ObjectOf({{"version", kWorkloadProtocolVersion},
                                                  {"typed", config.typed.workload},
                                                  {"node", workload->name},
                                                  {"nodes", JsonList(config.asked)},
                                                  {"directory", workload->workspace->directory},
                                                  {"hidden", JsonList(workload->workspace->hidden)}}));
  }
  // Clients of earlier releases have no workspace.
  const NodeConfig* client = FindNode(config.nodes, NodeConfig::Role::kClient);
  if (client == nullptr || !client->workspace.has_value()) return;
  json->Set("client-place", Json::ObjectOf({{"typed", JsonList(config.typed.clients)},
                                            {"directory", client->workspace->directory},
                                            {"hidden", JsonList(client->workspace->hidden)}}));
}

absl::Status ReadNodes(const Json& json, RunConfig* config) {
  const auto groups = {std::pair("programs", &ReadOwnProgram), std::pair("containers", &ReadContainer),
                       std::pair("clients", &ReadClient)};
  config->serves = IsTrueIn(json, "serve");
  absl::Status status;
  for (const auto& [field, read] : groups) {
    const Json* group = json.Find(field);
    if (group == nullptr) continue;
    if (!group->is_object()) return WrongField(field, "it is not an object");
    for (const auto& [name, node] : group->AsObject()) status.Update(read(name, node, config));
  }
  const auto fields = {std::pair("client-place", &ReadClientPlace), std::pair("command", &ReadCommand),
                       std::pair("test", &ReadTest), std::pair("workload-program", &ReadWorkloadProgram),
                       std::pair("upgrade-from", &ReadOldNodes)};
  for (const auto& [field, read] : fields) {
    if (const Json* value = json.Find(field)) status.Update(read(*value, config));
  }
  return status;
}

}  // namespace gyre
