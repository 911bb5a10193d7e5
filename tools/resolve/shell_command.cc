// Converts a RunConfig back to a command line (run_options.h).
#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/resolve/interpreter.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/printed_command.h"
#include "tools/resolve/provenance.h"
#include "tools/resolve/run_options.h"
#include "tools/resolve/serve_options.h"
#include "tools/resolve/stack.h"
#include "tools/resolve/user_command.h"
#include "tools/run/config_fields.h"
#include "tools/run/containers.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/run.h"

namespace gyre {
namespace {

// The programs of the nodes with that trait, by name, except the program of --bin.
std::map<std::string, Program> OwnPrograms(const RunConfig& config, NodeTrait trait) {
  std::map<std::string, Program> programs;
  for (const NodeConfig& node : config.nodes) {
    if (node.traits.*trait && node.program.has_value()) programs[node.name] = *node.program;
  }
  return programs;
}

// "--node n2,n3=/x/server", for each program that is not that of --bin.
void AddNodes(const RunConfig& config, PrintedCommand* command) {
  std::map<std::string, Program> left = OwnPrograms(config, &NodeTraits::is_server);
  while (!left.empty() && !HasNamedServices(config.nodes)) {
    const Program program = left.begin()->second;
    std::vector<std::string> nodes;
    for (const auto& [node, own] : left) {
      if (own == program) nodes.push_back(node);
    }
    for (const std::string& node : nodes) left.erase(node);
    command->Add({"--node", ShowNodeCommand(nodes, program, config.program.env)});
  }
}

// "--adapter db='./kv.py --fast'", for each.
void AddAdapters(const RunConfig& config, const Environment& usual, PrintedCommand* command) {
  // Adapters with one program are named together, since each gets the list in GYRE_SERVICES.
  std::set<std::string> shown;
  for (auto [node, program] : OwnPrograms(config, &NodeTraits::forwards)) {
    const auto services = std::find_if(program.env.begin(), program.env.end(),
                                       [](const auto& variable) { return variable.first == "GYRE_SERVICES"; });
    if (services == program.env.end() || !shown.insert(services->second).second) continue;
    const std::string names = services->second;
    std::erase_if(program.env, [](const auto& variable) { return variable.first.starts_with("GYRE_SERVICE"); });
    command->Add({"--adapter", ShowNodeCommand({names}, program, usual)});
  }
}

void AddClients(const RunConfig& config, PrintedCommand* command) {
  for (const std::string& typed : config.provenance.clients) command->Add({"--client", typed});
}

// n0, n1 and so on, as --node-count names them.
bool AreCounted(const std::vector<std::string>& nodes) {
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i] != Concat("n", i)) return false;
  }
  return true;
}

// "--env LEVEL=debug" for each variable that nodes do not have by default. A secret has only its name.
void AddEnvironment(const RunConfig& config, const Environment& usual, PrintedCommand* command) {
  for (const auto& variable : config.program.env) {
    if (std::find(usual.begin(), usual.end(), variable) != usual.end()) continue;
    const auto is_this = [&](const Secret& secret) { return secret.name == variable.first; };
    const bool is_secret = std::any_of(config.secrets.begin(), config.secrets.end(), is_this);
    const std::string text = is_secret ? variable.first : Concat(variable.first, "=", variable.second);
    // A word that begins with a dash would be taken for an option.
    command->Add(text[0] == '-' ? Words{"--env=" + text} : Words{"--env", text});
  }
}

// The paths that gyre resolves itself, as the user would type them.
RunConfig WithTypedPaths(RunConfig config, const PrintedCommand& command) {
  const bool resolves_arguments = HasNode(config, &NodeTraits::listens) && config.directory.empty();
  for (Program* program : ProgramsOf(config)) {
    ResetSearchPath(config, program);
    program->bin = command.Relative(program->bin);
    const std::string name = std::filesystem::path(program->bin).filename();
    Words ignored;
    if (program->bin.starts_with('/') && !IsInSystemDirectory(program->bin) &&
        BehindShim(ResolveBin(name).value_or(""), &ignored) == program->bin) {
      program->bin = name;
    }
    for (std::string& arg : program->args) {
      if (resolves_arguments && Exists(arg) && !IsDirectory(arg)) arg = command.Relative(arg);
    }
  }
  for (std::string* path : PathsOfFields(config)) *path = command.Relative(*path);
  config.provenance.faults_file = command.Relative(config.provenance.faults_file);
  return config;
}

// The plain options that are not at their defaults. Returns the default environment of nodes.
Environment AddChangedOptions(const RunConfig& config, PrintedCommand* command) {
  Described<RunConfig> given, otherwise;
  given.value = config;
  given.value.time_limit = LoadTimeOf(config);
  otherwise.value = DefaultsOf(given.value);
  std::erase_if(given.value.nodes, [](const NodeConfig& node) { return node.traits.runs_test; });
  for (size_t i = 0; i < given.entries().size(); ++i) {
    const std::string_view name = given.entries()[i].spec.name;
    if (name == "workload" || name == "bin" || name == "env" || name == "seed") continue;
    if (name == "nodes" && (!config.provenance.compose.empty() || HasNamedServices(config.nodes))) continue;
    const Json value = given.entries()[i].show();
    if (value == otherwise.entries()[i].show()) continue;
    if (name == "nodes" && AreCounted(TextsOf(value))) {
      command->Add({"--node-count", Concat(value.AsArray().size())});
      continue;
    }
    if (given.entries()[i].spec.form == ListForm::kRepeated) {
      for (const std::string& each : TextsOf(value)) command->Add({Concat("--", name), each});
      continue;
    }
    command->Add({Concat("--", name)});
    if (!value.is_bool()) command->Add({absl::StrJoin(TextsOf(value), ",")});
  }
  return otherwise.value.program.env;
}

}  // namespace

bool HasShellCommand(const RunConfig& config) {
  if (!config.overrides.empty() || config.script.has_value() || !HasScheduledFaults(config)) return false;
  if (config.start_seed.has_value() && config.start_seed != FirstOfBlock(config.seed, config.seeds_per_start))
    return false;
  if (!config.provenance.compose.empty() || !config.provenance.run_words.empty()) return true;
  const auto has = [&](const auto& usual) {
    const Environment& env = config.program.env;
    return std::any_of(env.begin(), env.end(), [&](const auto& own) { return own.first == usual.first; });
  };
  const RunConfig usual = DefaultsOf(config);
  return std::all_of(usual.program.env.begin(), usual.program.env.end(), has);
}

static PrintedCommand WithAllOptions(PrintedCommand command, const RunConfig& config, const Words& seed) {
  const RunConfig typed = WithTypedPaths(config, command);
  for (const std::string& file : typed.provenance.compose) command.Add({"--compose", file});
  if (!typed.provenance.archives.empty()) command.Add({"--images", absl::StrJoin(typed.provenance.archives, ",")});
  const bool serves = HasNode(typed, &NodeTraits::listens);
  const bool has_bin = typed.provenance.compose.empty() && !serves;
  if (has_bin || typed.workload != kCommandsWorkload) command.Add({"-w", WorkloadArgumentOf(typed)});
  if (has_bin) command.Add({"--bin", typed.program.bin});
  if (serves) command.Add(ServeWords(typed));
  const Environment usual = AddChangedOptions(typed, &command);
  AddEnvironment(typed, usual, &command);
  if (typed.provenance.compose.empty()) AddNodes(typed, &command);
  AddAdapters(typed, typed.program.env.empty() ? usual : typed.program.env, &command);
  AddClients(typed, &command);
  for (const ConfigField& field : ConfigFields()) {
    const std::string argument = field.argument == nullptr ? "" : field.argument(typed);
    if (!argument.empty()) command.Add({Concat("--", field.name), argument});
  }
  command.Add(seed);
  if (has_bin && !typed.program.args.empty()) command.Add({"--"}).Add(typed.program.args);
  return command;
}

std::string ChecksumOfCommand(const RunConfig& config) {
  const FoundBy& by = config.found_by;
  if (by.test.empty() || !config.pack.empty()) return "";
  const PrintedCommand command = WithAllOptions(PrintedCommand(config, by.directory), config, {Concat(config.seed)});
  return DigestOf(command.words()).Hex().substr(0, 8);
}

std::string ShellCommand(const RunConfig& config, std::string_view seeds) {
  const Words seed = seeds.empty() ? Words{"--seed", Concat(config.seed)} : Words{"--seeds", std::string(seeds)};
  if (!config.provenance.run_words.empty())
    return PrintedCommand(config).AddGyre("run").Add(seed).Add(config.provenance.run_words).Text();
  const FoundBy& by = config.found_by;
  if (seeds.empty() && !by.command.empty() && by.command == ChecksumOfCommand(config)) {
    PrintedCommand command(config, by.directory);
    return command.AddGyre("test").Add({by.test, "--seed", ToString(SeedOf(config))}).Add(by.words).Text();
  }
  return WithAllOptions(PrintedCommand(config).AddGyre(seeds.empty() ? "test" : "sweep"), config, seed).Text();
}

}  // namespace gyre
