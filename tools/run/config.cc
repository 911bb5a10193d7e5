#include "tools/run/config.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "checkers/transactions/consistency_models.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/faults/disk_faults.h"
#include "sim/history/message.h"
#include "sim/net/partition.h"
#include "sim/services/services.h"
#include "tools/base/console.h"
#include "tools/base/decimal.h"
#include "tools/run/container_json.h"
#include "tools/run/existing_test.h"
#include "tools/run/user_command.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

constexpr uint64_t kMostClients = 1'000'000;
constexpr Duration kShortestInterval = Milliseconds(1);
constexpr Duration kYear = Seconds(366 * 24 * 3600);  // more could overflow where times are added

struct Distribution {
  const char* name;
  LatencyDistribution value;
};
constexpr Distribution kDistributions[] = {{"constant", LatencyDistribution::kConstant},
                                           {"exponential", LatencyDistribution::kExponential},
                                           {"uniform", LatencyDistribution::kUniform}};

template <typename Rows>
std::vector<std::string> NamesOf(const Rows& rows) {
  std::vector<std::string> names;
  for (const auto& row : rows) names.emplace_back(row.name);
  return names;
}

absl::Status CheckWorkload(const RunConfig& run) {
  if (FindWorkload(run.workload) != nullptr) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("There is no workload '", EscapeForTerminal(run.workload),
                                           "'; choose one of ", absl::StrJoin(WorkloadNames(), ", "), "."));
}

// A name becomes a file of node-logs and a word of messages; client names would be mistaken for clients.
bool IsNodeName(std::string_view name) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  if (name.empty() || name.size() > 64 || name[0] == '.' || name[0] == '-') return false;
  if (name.find_first_not_of(kAllowed) != std::string_view::npos) return false;
  return FindService(name) == nullptr && !IsClientName(name);
}

absl::Status CheckNodes(const RunConfig& run) {
  const size_t count = run.nodes.size();
  if (count == 0 || count > kMostNodes) {
    return absl::InvalidArgumentError(Concat("A run has from 1 to ", kMostNodes, " nodes, not ", count, "."));
  }
  std::set<std::string> seen;
  for (const std::string& name : NodeNames(run)) {
    if (!IsNodeName(name)) {
      return absl::InvalidArgumentError(
          Concat("'", EscapeForTerminal(name),
                 "' cannot be a node's name: use up to 64 letters, digits, '.', '_' and '-', "
                 "and no name of a client (c1) or a service (lin-kv)."));
    }
    if (!seen.insert(name).second) {
      return absl::InvalidArgumentError(Concat("Two nodes are called ", name, "; give each its own name."));
    }
  }
  return absl::OkStatus();
}

absl::Status CheckClients(uint64_t clients) {
  if (clients > 0 && clients <= kMostClients) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("--concurrency: a run has from 1 to ", kMostClients, " clients."));
}

// What the kernel would cut off, or take for another variable.
absl::Status CheckWords(const RunConfig& run) {
  const auto is_cut = [](const std::string& text) { return text.find('\0') != std::string::npos; };
  const auto is_bad = [&](const auto& variable) {
    const auto& [name, value] = variable;
    return name.empty() || name.find('=') != std::string::npos || is_cut(name) || is_cut(value);
  };
  for (const Program* program : ProgramsOf(run)) {
    if (is_cut(program->bin) || std::any_of(program->args.begin(), program->args.end(), is_cut)) {
      return absl::InvalidArgumentError("The program or one of its arguments contains a NUL byte.");
    }
    if (std::any_of(program->env.begin(), program->env.end(), is_bad)) {
      return absl::InvalidArgumentError("An environment variable of the nodes has no name, or contains a NUL byte.");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckTimes(const RunConfig& run) {
  const auto is_late = [](const Fault& fault) { return fault.at > kYear; };
  const auto is_slow = [](const Decision& each) {
    return (each.kind == "delay" || each.kind == kPauseKind) && Duration(each.value) > kYear;
  };
  if (std::any_of(run.faults.begin(), run.faults.end(), is_late) ||
      std::any_of(run.overrides.begin(), run.overrides.end(), is_slow)) {
    return absl::InvalidArgumentError("A fault or the delay of a message is more than a year away.");
  }
  if (run.late > kYear) return absl::InvalidArgumentError("--late: the longest is a year.");
  if (run.nemesis.interval.value_or(kShortestInterval) >= kShortestInterval) return absl::OkStatus();
  return absl::InvalidArgumentError("--nemesis-interval: the shortest is 1ms.");
}

absl::Status WrongConfig(std::string_view why) {
  return absl::InvalidArgumentError(Concat("the config of run.json ", why));
}

using Names = std::vector<std::string_view>;

// Reads the members of `json` that are options. It must have those that are `needed`, and may have `others` beside.
absl::Status ReadMembers(const Json& json, const std::vector<OptionEntry>& entries, const Names& needed,
                         const Names& others) {
  if (!json.is_object()) return WrongConfig("is not an object");
  for (const std::string_view name : needed) {
    if (json.Find(name) == nullptr) return WrongConfig(Concat("lacks '", name, "'"));
  }
  for (const auto& [name, value] : json.AsObject()) {
    const auto is_this = [&name = name](const OptionEntry& entry) { return name == entry.spec.name; };
    const bool known = std::find(others.begin(), others.end(), name) != others.end() ||
                       std::any_of(entries.begin(), entries.end(), is_this);
    if (!known) return WrongConfig(Concat("has '", EscapeForTerminal(name), "', which this gyre does not know"));
  }
  // What is missing keeps its default: an option that a later gyre has must not make old records unreadable.
  for (const OptionEntry& entry : entries) {
    const std::string_view name = entry.spec.name;
    const Json* value = json.Find(name);
    // The empty text is how "not given" is recorded.
    if (value == nullptr || (value->is_string() && value->AsString().empty())) continue;
    if (value->is_array() != entry.show().is_array()) {
      return WrongConfig(Concat("has a wrong '", name, "': it is ", value->is_array() ? "a" : "no", " list"));
    }
    if (absl::Status status = entry.read(TextsOf(*value)); !status.ok()) {
      return WrongConfig(Concat("has a wrong '", name, "': ", status.message()));
    }
  }
  return absl::OkStatus();
}

// The texts of a list; none if it is missing.
Texts TextsIn(const Json& json, const char* name) {
  const Json* list = json.Find(name);
  return list == nullptr ? Texts() : TextsOf(*list);
}

void SetWords(const Program& program, Json* json) {
  json->Set("args", Json::Array(program.args.begin(), program.args.end()));
  if (program.interpreter.empty()) return;
  json->Set("interpreter", Json::Array(program.interpreter.begin(), program.interpreter.end()));
}

void ReadWords(const Json& json, Program* program) {
  program->args = TextsIn(json, "args");
  program->interpreter = TextsIn(json, "interpreter");
}

// Programs of single nodes, by name: run.json's `programs` and `clients`. The environment is only there if it is not
// the `usual` one.
void SetPrograms(const char* name, const std::map<std::string, Program>& programs, const Environment& usual,
                 Json* config) {
  Json all{Json::Object{}};
  for (const auto& [node, program] : programs) {
    Json json = Json::ObjectOf({{"bin", program.bin}});
    if (program.env != usual) json.Set("env", ShowOption({}, program.env));
    SetWords(program, &json);
    all.Set(node, std::move(json));
  }
  if (!programs.empty()) config->Set(name, std::move(all));
}

absl::Status ReadPrograms(const char* name, const Json& config, const Environment& usual,
                          std::map<std::string, Program>* programs) {
  const Json* all = config.Find(name);
  if (all == nullptr) return absl::OkStatus();
  if (!all->is_object()) return WrongConfig(Concat("has a wrong '", name, "': it is no object"));
  for (const auto& [node, json] : all->AsObject()) {
    Described<ProgramOptions> described;
    described.value.env = usual;
    const absl::Status read = ReadMembers(json, described.entries(), {"bin"}, {"args", "interpreter"});
    if (!read.ok()) return read;
    ReadWords(json, &described.value);
    (*programs)[node] = described.value;
  }
  return absl::OkStatus();
}

absl::Status ReadContainers(const Json& config, std::map<std::string, ContainerConfig>* containers) {
  const Json* all = config.Find("containers");
  if (all == nullptr) return absl::OkStatus();
  if (!all->is_object()) return WrongConfig("has a wrong 'containers': it is no object");
  for (const auto& [node, json] : all->AsObject()) {
    absl::StatusOr<Container> container = ContainerFromJson(json);
    const Json* const bin = json.Find("bin");
    if (container.ok() && (bin == nullptr || !bin->is_string())) {
      container = absl::InvalidArgumentError("has no program");
    }
    if (!container.ok()) {
      return WrongConfig(
          Concat("is wrong: the container ", EscapeForTerminal(node), " ", container.status().message()));
    }
    ContainerConfig& contained = (*containers)[node];
    contained.container = *std::move(container);
    contained.program.bin = bin->AsString();
    ReadWords(json, &contained.program);
    const absl::Status env = ReadOption({}, TextsIn(json, "env"), &contained.program.env);
    if (!env.ok()) return WrongConfig(Concat("has a wrong variable: ", env.message()));
  }
  return absl::OkStatus();
}

// run.json's `faults`.
absl::StatusOr<std::vector<Fault>> FaultsFromJson(const Json& json, const std::vector<std::string>& nodes) {
  std::vector<Fault> faults;
  if (!json.is_array()) return absl::InvalidArgumentError("the faults are not a list");
  for (const Json& each : json.AsArray()) {
    absl::StatusOr<Fault> fault = FaultFromJson(each, nodes);
    if (!fault.ok()) return fault.status();
    if (!faults.empty() && fault->at < faults.back().at) {
      return absl::InvalidArgumentError("the faults are not in the order of their times");
    }
    faults.push_back(*std::move(fault));
  }
  return faults;
}

// run.json's `overrides`: lines as in decisions.jsonl.
absl::StatusOr<std::vector<Decision>> OverridesFromJson(const Json& json) {
  std::vector<Decision> overrides;
  for (const std::string& text : TextsOf(json)) {
    absl::StatusOr<Decision> decision = ParseDecision(text);
    if (!decision.ok()) return decision.status();
    overrides.push_back(*std::move(decision));
  }
  return overrides;
}

// Makes the container idle, and its program the test that runs in it.
void RunProgramAsTest(NodeSpec* node) {
  std::vector<std::string>& words = node->container->own_test.words;
  words = std::exchange(node->program.args, {});
  words.insert(words.begin(), std::exchange(node->program.bin, ""));
  node->container->health = {};
}

// The fields of run.json's config that say where its inputs came from.
void WriteInputs(const RunConfig& config, Json* json) {
  const auto list = [](const Texts& texts) { return Json::Array(texts.begin(), texts.end()); };
  if (config.is_varied) json->Set("varied", true);
  if (const std::optional<ClientPlace>& place = config.client_place; place.has_value()) {
    json->Set("client-place", Json::ObjectOf({{"typed", list(place->typed)},
                                              {"directory", place->command.directory},
                                              {"hidden", list(place->command.hidden)}}));
  }
  if (const StackInputs& stack = config.stack; !stack.files.empty()) {
    json->Set("stack", Json::ObjectOf({{"archives", list(stack.archives)},
                                       {"files", list(stack.files)},
                                       {"variables", list(stack.variables)}}));
  }
  HideSecrets(config.secrets, json);
}

absl::Status ReadInputs(const Json& json, RunConfig* config) {
  config->is_varied = json.Find("varied") != nullptr && *json.Find("varied") == Json(true);
  if (const Json* place = json.Find("client-place")) {
    const Texts directory = TextsIn(*place, "directory");
    if (directory.size() != 1) return WrongConfig("has a wrong 'client-place': it needs a directory");
    config->client_place = {TextsIn(*place, "typed"), {directory[0], TextsIn(*place, "hidden")}};
  }
  if (const Json* stack = json.Find("stack")) {
    config->stack = {TextsIn(*stack, "archives"), TextsIn(*stack, "files"), TextsIn(*stack, "variables")};
  }
  config->secrets = SecretsIn(json);
  return absl::OkStatus();
}

}  // namespace

RunConfig::RunConfig() = default;

OptionsOfWorkloads::OptionsOfWorkloads() {
  size_t i = 0;
  for (const OwnOption* option : OwnOptions()) {
    std::string& value = values_.at(i++);
    value = option->otherwise;
    DescribeOption(&value, {.name = option->name,
                            .takes = option->takes,
                            .help = option->help,
                            .page = HelpPage::kWorkloads,
                            .choices = option->choices});
  }
}

std::map<std::string, std::string> OptionsOfWorkloads::ByName() const {
  std::map<std::string, std::string> values;
  size_t i = 0;
  for (const OwnOption* option : OwnOptions()) values[option->name] = values_.at(i++);
  return values;
}

absl::Status ReadOption(const OptionSpec&, const Texts& texts, Environment* value) {
  value->clear();
  for (const std::string& text : texts) {
    const size_t equals = text.find('=');
    if (equals == std::string::npos) return absl::InvalidArgumentError(Concat("'", text, "' is not NAME=VALUE"));
    value->emplace_back(text.substr(0, equals), text.substr(equals + 1));
  }
  return absl::OkStatus();
}

Json ShowOption(const OptionSpec&, const Environment& value) {
  Json::Array array;
  for (const auto& [name, text] : value) array.emplace_back(Concat(name, "=", text));
  return array;
}

absl::Status ReadOption(const OptionSpec&, const Texts& texts, LatencyDistribution* value) {
  for (const Distribution& each : kDistributions) {
    if (texts.back() != each.name) continue;
    *value = each.value;
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      Concat("'", texts.back(), "' is none of ", absl::StrJoin(NamesOf(kDistributions), ", ")));
}

Json ShowOption(const OptionSpec&, LatencyDistribution value) {
  for (const Distribution& each : kDistributions) {
    if (value == each.value) return Json(each.name);
  }
  CHECK(false);
}

absl::Status CheckAvailabilityText(const std::string& text) {
  if (text.empty() || text == "total") return absl::OkStatus();
  const absl::StatusOr<Ratio> fraction = ParseDecimal(text);
  if (fraction.ok() && fraction->num <= fraction->den) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("'", text, "' is neither total nor a fraction from 0 to 1"));
}

std::vector<std::string> ConsistencyModelChoices() {
  return {ConsistencyModelNames().begin(), ConsistencyModelNames().end()};
}
std::vector<std::string> DiskFaultChoices() { return NamesOf(DiskFaultKinds()); }
std::vector<std::string> NemesisChoices() { return NamesOf(Nemeses()); }
std::vector<std::string> PartitionKindChoices() { return NamesOf(PartitionKinds()); }

std::vector<NodeSpec> NodesOf(const RunConfig& config) {
  std::vector<NodeSpec> nodes;
  for (const std::string& name : config.nodes) {
    const auto own = config.own_programs.find(name);
    const Program& program = own == config.own_programs.end() ? config.program : own->second;
    nodes.push_back({name, NodeRole::kServer, program, config.limits});
    const auto found = config.containers.find(name);
    if (found == config.containers.end()) continue;
    nodes.back().program = found->second.program;
    nodes.back().container = found->second.container;
  }
  for (const auto& [name, program] : config.clients) {
    nodes.push_back({name, NodeRole::kClient, program, config.limits});
    if (config.client_place.has_value()) nodes.back().command = config.client_place->command;
  }
  for (NodeSpec& node : nodes) {
    if (!node.container.has_value()) node.files = config.files;
    if (config.command.has_value()) node.command.emplace(*config.command).time_limit = config.time_limit;
    if (!config.test.has_value() || config.test->node != node.name) continue;
    if (node.container.has_value()) {
      node.container->own_test = {config.test->variables, config.test->words};
      if (config.test->is_service) RunProgramAsTest(&node);
    } else {
      node.command = UserCommand{config.test->directory, config.test->hidden};
    }
  }
  return nodes;
}

std::vector<std::string> AskedNodes(const RunConfig& config) {
  if (config.test.has_value()) return {config.test->node};
  std::vector<std::string> asked;
  const bool asks_tests = config.workload == kUsualOfContainers;
  std::copy_if(config.nodes.begin(), config.nodes.end(), std::back_inserter(asked), [&](const std::string& node) {
    const auto container = config.containers.find(node);
    if (container == config.containers.end()) return !asks_tests;
    return asks_tests && !container->second.container.test_commands.empty();
  });
  return asked.empty() ? config.nodes : asked;
}

std::vector<std::string> NodeNames(const RunConfig& config) {
  std::vector<std::string> names = config.nodes;
  for (const auto& [name, program] : config.clients) names.push_back(name);
  return names;
}

absl::Status CheckIsNode(std::string_view option, const std::string& name, const std::vector<std::string>& nodes) {
  if (std::find(nodes.begin(), nodes.end(), name) != nodes.end()) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat(option, ": the run has no node '", EscapeForTerminal(name),
                                           "'; its nodes are ", absl::StrJoin(nodes, ", "), "."));
}

absl::Status CheckRun(const RunConfig& run) {
  absl::Status status = CheckWorkload(run);
  if (status.ok() && run.program.bin.empty() && run.containers.empty()) {
    const auto has_none = [&](const std::string& node) { return !run.own_programs.contains(node); };
    const auto node = std::find_if(run.nodes.begin(), run.nodes.end(), has_none);
    const bool is_any = run.own_programs.empty() || node == run.nodes.end();
    const std::string which = is_any ? "Which program" : Concat("Which program does ", *node, " run");
    status = absl::InvalidArgumentError(Concat(which, "? Name the program of a node with --bin PATH."));
  }
  if (status.ok()) status = CheckWords(run);
  if (status.ok()) status = CheckNodes(run);
  for (const auto& [node, program] : run.own_programs) {
    if (status.ok()) status = CheckIsNode("--node", node, run.nodes);
  }
  if (status.ok() && run.test.has_value()) status = CheckIsNode("--client", run.test->node, run.nodes);
  if (status.ok()) status = CheckClients(run.concurrency);
  if (status.ok()) status = CheckTimes(run);
  const bool is_alone = run.nodes.size() == 1 && run.clients.empty() && run.containers.empty() && run.faults.empty();
  if (status.ok() && run.command.has_value() && (!is_alone || run.workload != kUsualOfContainers)) {
    status = absl::InvalidArgumentError("A command runs alone, without faults, in the workload commands.");
  }
  return status;
}

RunConfig WithoutNode(RunConfig config, const std::string& node) {
  if (config.test.has_value() && config.test->node == node) config.test.reset();
  std::erase(config.nodes, node);
  config.own_programs.erase(node);
  for (const Fault& fault : std::exchange(config.faults, {})) {
    if (std::optional<Fault> rest = WithoutNode(node, fault)) config.faults.push_back(*std::move(rest));
  }
  return config;
}

Json ConfigToJson(const RunConfig& config) {
  Described<RunConfig> described;
  described.value = config;
  Json json{Json::Object{}};
  for (const OptionEntry& entry : described.entries()) json.Set(entry.spec.name, entry.show());
  SetWords(config.program, &json);
  SetPrograms("programs", config.own_programs, config.program.env, &json);
  SetPrograms("clients", config.clients, config.program.env, &json);
  Json containers{Json::Object{}};
  for (const auto& [node, contained] : config.containers) {
    Json container = ToJson(contained.container);
    container.Set("bin", contained.program.bin);
    container.Set("env", ShowOption({}, contained.program.env));
    SetWords(contained.program, &container);
    containers.Set(node, std::move(container));
  }
  if (!config.containers.empty()) json.Set("containers", std::move(containers));
  if (config.command.has_value()) json.Set("command", ToJson(*config.command));
  if (config.test.has_value()) json.Set("test", ToJson(*config.test));
  if (!config.compose.empty()) json.Set("compose", Json::Array(config.compose.begin(), config.compose.end()));
  if (!config.files.empty()) json.Set("files", Json::Array(config.files.begin(), config.files.end()));
  Json::Array overrides;
  for (const Decision& decision : config.overrides) overrides.emplace_back(ToJsonLine(decision));
  json.Set("overrides", std::move(overrides));
  Json::Array faults;
  for (const Fault& fault : config.faults) faults.push_back(ToJson(fault));
  json.Set("faults", std::move(faults));
  WriteInputs(config, &json);
  return json;
}

absl::StatusOr<RunConfig> ConfigFromJson(const Json& json) {
  Described<RunConfig> described;
  // Seed files leave out what is at its default, and a run of containers has no bin.
  const Names needed =
      json.Find("containers") == nullptr ? Names{"bin", "seed", "workload"} : Names{"seed", "workload"};
  const absl::Status read =
      ReadMembers(json, described.entries(), needed,
                  {"args", "client-place", "clients", "command", "compose", "containers", "faults", "files",
                   "interpreter", "overrides", "programs", "secrets", "stack", "test", "varied"});
  if (!read.ok()) return read;
  RunConfig config = std::move(described.value);
  const Json none{Json::Array()};
  const auto list = [&](const char* name) -> const Json& {
    const Json* given = json.Find(name);
    return given == nullptr ? none : *given;
  };
  ReadWords(json, &config.program);
  config.compose = TextsIn(json, "compose");
  config.files = TextsIn(json, "files");
  absl::Status programs = ReadPrograms("programs", json, config.program.env, &config.own_programs);
  if (programs.ok()) programs = ReadPrograms("clients", json, config.program.env, &config.clients);
  if (programs.ok()) programs = ReadContainers(json, &config.containers);
  if (programs.ok()) programs = ReadInputs(json, &config);
  if (!programs.ok()) return programs;
  if (const Json* member = json.Find("command")) {
    absl::StatusOr<CommandConfig> command = CommandFromJson(*member);
    if (!command.ok()) return WrongConfig(Concat("has a wrong 'command': ", command.status().message()));
    config.command = *std::move(command);
  }
  if (const Json* member = json.Find("test")) {
    absl::StatusOr<ExistingTest> test = ExistingTestFromJson(*member);
    if (!test.ok()) return WrongConfig(Concat("has a wrong 'test': ", test.status().message()));
    config.test = *std::move(test);
  }
  absl::StatusOr<std::vector<Decision>> decisions = OverridesFromJson(list("overrides"));
  if (!decisions.ok()) return WrongConfig(Concat("has a wrong override: ", decisions.status().message()));
  config.overrides = *std::move(decisions);
  absl::StatusOr<std::vector<Fault>> plan = FaultsFromJson(list("faults"), NodeNames(config));
  if (!plan.ok()) return WrongConfig(ToStd(plan.status().message()));
  config.faults = *std::move(plan);
  if (const absl::Status status = CheckRun(config); !status.ok()) {
    return WrongConfig(Concat("cannot be run: ", absl::StripSuffix(status.message(), ".")));
  }
  return config;
}

absl::StatusOr<RunConfig> WithSecrets(const RunConfig& stored) {
  if (stored.secrets.empty()) return stored;
  absl::StatusOr<std::vector<Secret>> secrets = FindSecrets(stored.secrets);
  if (!secrets.ok()) return secrets.status();
  Json json = ConfigToJson(stored);
  RevealSecrets(*secrets, &json);
  absl::StatusOr<RunConfig> config = ConfigFromJson(json);
  if (config.ok()) config->secrets = *std::move(secrets);
  return config;
}

}  // namespace gyre
