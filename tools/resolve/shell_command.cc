// Converts a RunConfig back to a command line (run_options.h).
#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/resolve/node_command.h"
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

// " --node n2,n3=/x/server", for each program that is not that of --bin.
std::string NodeWords(const RunConfig& config) {
  std::string words;
  std::map<std::string, Program> left = OwnPrograms(config, &NodeTraits::is_server);
  while (!left.empty() && !HasServices(config.nodes)) {
    const Program program = left.begin()->second;
    std::vector<std::string> nodes;
    for (const auto& [node, own] : left) {
      if (own == program) nodes.push_back(node);
    }
    for (const std::string& node : nodes) left.erase(node);
    words += Concat(" --node ", ShellWord(ShowNodeCommand(nodes, program, config.program.env)));
  }
  return words;
}

// " --adapter db='./kv.py --fast'", for each.
std::string AdapterWords(const RunConfig& config, const Environment& usual) {
  std::string words;
  // Adapters with one program are named together, since each gets the list in GYRE_SERVICES.
  std::set<std::string> shown;
  for (auto [node, program] : OwnPrograms(config, &NodeTraits::forwards)) {
    const auto services = std::find_if(program.env.begin(), program.env.end(),
                                       [](const auto& variable) { return variable.first == "GYRE_SERVICES"; });
    if (services == program.env.end() || !shown.insert(services->second).second) continue;
    const std::string names = services->second;
    std::erase_if(program.env, [](const auto& variable) { return variable.first.starts_with("GYRE_SERVICE"); });
    words += Concat(" --adapter ", ShellWord(ShowNodeCommand({names}, program, usual)));
  }
  return words;
}

std::string ClientWords(const RunConfig& config) {
  std::string words;
  for (const std::string& typed : config.provenance.clients) words += Concat(" --client ", ShellWord(typed));
  if (!words.empty()) return words;
  // Earlier releases did not record what was typed.
  for (const auto& [client, program] : OwnPrograms(config, &NodeTraits::is_client)) {
    if (FindNode(config.nodes, client)->traits.defines_operations) continue;
    const Environment& usual = config.provenance.compose.empty() ? config.program.env : program.env;
    words += Concat(" --client ", ShellWord(ShowNodeCommand({client}, program, usual)));
  }
  return words;
}

// n0, n1 and so on, as --node-count names them.
bool AreCounted(const std::vector<std::string>& nodes) {
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i] != Concat("n", i)) return false;
  }
  return true;
}

// " --env LEVEL=debug" for each variable that nodes do not have by default. A secret has only its name.
std::string EnvironmentWords(const RunConfig& config, const Environment& usual) {
  std::string words;
  for (const auto& variable : config.program.env) {
    if (std::find(usual.begin(), usual.end(), variable) != usual.end()) continue;
    const auto is_this = [&](const Secret& secret) { return secret.name == variable.first; };
    const bool is_secret = std::any_of(config.secrets.begin(), config.secrets.end(), is_this);
    const std::string text = is_secret ? variable.first : Concat(variable.first, "=", variable.second);
    // A word that begins with a dash would be taken for an option.
    words += text[0] == '-' ? Concat(" ", ShellWord(Concat("--env=", text))) : Concat(" --env ", ShellWord(text));
  }
  return words;
}

// Replaces the value of each secret by a reference to its environment variable, with the quoting of that place.
std::string WithSecretsByName(const std::string& line, const std::vector<Secret>& secrets) {
  std::string safe;
  std::string opening;  // of the quotes around `at`: "'", "$'", or empty
  for (size_t at = 0; at < line.size();) {
    const auto secret = std::ranges::find_if(secrets, [&](const Secret& each) {
      return each.value.size() >= kMinSearchedSecretBytes && line.compare(at, each.value.size(), each.value) == 0;
    });
    if (secret != secrets.end()) {
      safe += Concat(opening.empty() ? "" : "'", "\"$", secret->name, "\"", opening);
      at += secret->value.size();
      continue;
    }
    if (line[at] == '\'') opening = !opening.empty() ? "" : safe.ends_with('$') ? "$'" : "'";
    const size_t size = line[at] == '\\' && opening != "'" ? 2 : 1;
    safe.append(line, at, size);
    at += size;
  }
  return safe;
}

}  // namespace

bool HasShellCommand(const RunConfig& config) {
  if (!config.overrides.empty() || config.script.has_value() || !HasScheduledFaults(config)) return false;
  if (!config.provenance.compose.empty() || !config.provenance.run_words.empty()) return true;
  const auto has = [&](const auto& usual) {
    const Environment& env = config.program.env;
    return std::any_of(env.begin(), env.end(), [&](const auto& own) { return own.first == usual.first; });
  };
  const RunConfig usual = DefaultsOf(config);
  return std::all_of(usual.program.env.begin(), usual.program.env.end(), has);
}

std::string ShellCommand(const RunConfig& config, std::string_view seeds) {
  const std::string seed = seeds.empty() ? Concat(" --seed ", config.seed) : Concat(" --seeds ", seeds);
  if (!config.provenance.run_words.empty()) {
    std::string line = Concat(ProgramName(), " run", seed);
    for (const std::string& word : config.provenance.run_words) line += Concat(" ", ShellWord(word));
    return WithSecretsByName(line, config.secrets);
  }
  Described<RunConfig> given, otherwise;
  given.value = config;
  given.value.time_limit = LoadTimeOf(config);
  otherwise.value = DefaultsOf(given.value);
  std::string command = Concat(VariableWords(config), ProgramName(), seeds.empty() ? " test" : " sweep");
  for (const std::string& file : config.provenance.compose) command += Concat(" --compose ", ShellWord(file));
  if (!config.provenance.archives.empty()) {
    command += Concat(" --images ", ShellWord(absl::StrJoin(config.provenance.archives, ",")));
  }
  const bool serves = HasNode(config, &NodeTraits::listens);
  const bool has_bin = config.provenance.compose.empty() && !serves;
  if (has_bin || config.workload != kCommandsWorkload) command += Concat(" -w ", ShellWord(WorkloadArgumentOf(config)));
  if (has_bin) command += Concat(" --bin ", ShellWord(config.program.bin));
  if (serves) command += ServeWords(config);
  std::erase_if(given.value.nodes, [](const NodeConfig& node) { return node.traits.runs_test; });
  for (size_t i = 0; i < given.entries().size(); ++i) {
    const std::string_view name = given.entries()[i].spec.name;
    if (name == "workload" || name == "bin" || name == "env" || name == "seed") continue;
    if (name == "nodes" && (!config.provenance.compose.empty() || HasServices(config.nodes))) continue;
    const Json value = given.entries()[i].show();
    if (value == otherwise.entries()[i].show()) continue;
    if (name == "nodes" && AreCounted(TextsOf(value))) {
      command += Concat(" --node-count ", value.AsArray().size());
      continue;
    }
    command += Concat(" --", name);
    if (!value.is_bool()) command += Concat(" ", ShellWord(absl::StrJoin(TextsOf(value), ",")));
  }
  const Environment& usual = otherwise.value.program.env;
  command += EnvironmentWords(config, usual);
  command += config.provenance.compose.empty()
                 ? NodeWords(config)
                 : AdapterWords(config, config.program.env.empty() ? usual : config.program.env);
  command += ClientWords(config);
  for (const ConfigField& field : ConfigFields()) {
    const std::string argument = field.argument == nullptr ? "" : field.argument(config);
    if (!argument.empty()) command += Concat(" --", field.name, " ", ShellWord(argument));
  }
  command += seed;
  const std::vector<std::string> args = has_bin ? config.program.args : std::vector<std::string>();
  if (!args.empty()) command += " --";
  for (const std::string& arg : args) command += Concat(" ", ShellWord(arg));
  return WithSecretsByName(command, config.secrets);
}

std::string RelativeShellCommand(RunConfig config, std::string_view seeds) {
  std::error_code error;
  const std::string here = Concat(std::filesystem::current_path(error).string(), "/");
  if (error || !config.provenance.run_words.empty()) return ShellCommand(config, seeds);
  const auto shorten = [&](std::string& path) {
    if (path.starts_with(here)) path = Concat("./", path.substr(here.size()));
  };
  for (Program* program : ProgramsOf(config)) shorten(program->bin);
  for (std::string* path : PathsOfFields(config)) shorten(*path);
  shorten(config.provenance.faults_file);
  const bool serves = HasNode(config, &NodeTraits::listens);
  for (Program* program : serves ? ProgramsOf(config) : std::vector<Program*>())
    std::ranges::for_each(program->args, shorten);
  if (!config.provenance.compose.empty() || serves || config.program.args.empty()) return ShellCommand(config, seeds);
  // Nodes start in another directory, so the shell must make the paths in their arguments absolute again.
  std::string arguments;
  for (const std::string& arg : config.program.args) {
    arguments +=
        arg.starts_with(here) ? Concat(" \"$PWD\"/", ShellWord(arg.substr(here.size()))) : Concat(" ", ShellWord(arg));
  }
  config.program.args.clear();
  return Concat(ShellCommand(config, seeds), " --", WithSecretsByName(arguments, config.secrets));
}

}  // namespace gyre
