#include "tools/store/seed_inputs.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/project.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/provenance.h"
#include "tools/resolve/user_command.h"

namespace gyre {
namespace {

constexpr const char* kLoginVariables[] = {"HOME", "LD_LIBRARY_PATH", "LOGNAME", "PATH", "PWD", "SHELL", "USER"};

Environment& EnvironmentOf(NodeConfig& node, RunConfig& config) {
  return node.program.has_value() ? node.program->env : config.program.env;
}

Environment ShellOf(const NodeConfig& node) {
  Environment env = *CommandEnvironment({}, node.workspace->directory);
  // These would lead a client to this machine's engine.
  if (node.traits.creates_containers)
    std::erase_if(env, [](const auto& each) { return each.first.starts_with("DOCKER_"); });
  return env;
}

bool IsHiddenInput(const RunConfig& config, const std::string& path) {
  return std::ranges::any_of(config.nodes, [&](const NodeConfig& node) {
    const auto hides = [&](const std::string& directory) { return IsAtOrBelow(path, directory); };
    return node.workspace.has_value() && std::ranges::any_of(node.workspace->hidden, hides);
  });
}

}  // namespace

void SummarizeOtherInputs(RunRecord* record) {
  if (!record->other_inputs.empty()) return;
  const RunRecord whole = *record;
  const Project project = whole.origin.has_value() ? Project(whole.origin->project) : ProjectOfRun(whole.config);
  std::erase_if(record->manifest, [&](const auto& file) {
    const std::string& path = file.first;
    const bool is_dotfile = IsHome(project.root()) && path.starts_with(project.root() + "/.");
    return !project.Contains(path) || is_dotfile || project.IsPackage(path) || IsHiddenInput(whole.config, path) ||
           std::filesystem::path(path).lexically_normal().string() != path;
  });
  record->other_inputs = HashOfOtherInputs(whole, *record);
  record->project_depth = ProjectDepthOf(whole.config);
  record->project_checksum = ProjectChecksumOf(whole.config);
}

int64_t ProjectDepthOf(const RunConfig& config) { return std::ranges::count(config.project, '/'); }

std::string ProjectChecksumOf(const RunConfig& config) { return DigestOf(config.project).Hex().substr(0, 4); }

std::string HashOfOtherInputs(const RunRecord& run, const RunRecord& saved) {
  const std::map<std::string, std::string> listed(saved.manifest.begin(), saved.manifest.end());
  // Without paths, which differ between checkouts.
  std::set<std::string> inputs;
  for (const auto& [path, hash] : run.manifest) {
    if (!listed.contains(path) && !IsHiddenInput(run.config, path)) inputs.insert(hash);
  }
  for (const Program* program : ProgramsOf(run.config)) {
    for (const auto& [name, value] : program->env) {
      const auto is_this = [&name = name](const Secret& each) { return each.name == name && each.inherited_size == 0; };
      if (name != "PWD" && std::ranges::none_of(run.config.secrets, is_this)) inputs.insert(Concat(name, "=", value));
    }
  }
  DigestStream digest;
  for (const std::string& input : inputs) digest.Add(input);
  return digest.Get().Hex().substr(0, 8);
}

std::vector<std::string> InheritedVariablesOf(const RunConfig& config) {
  std::set<std::string> names;
  for (const NodeConfig& node : config.nodes) {
    if (!node.workspace.has_value()) continue;
    for (const auto& variable : ShellOf(node)) {
      const bool is_typed = WasTyped(config, Concat(variable.first, "=", variable.second));
      if (!is_typed && std::ranges::count(ProgramOf(config, node).env, variable) > 0) names.insert(variable.first);
    }
  }
  for (const char* name : kLoginVariables) names.erase(name);
  return {names.begin(), names.end()};
}

RunConfig WithoutVariables(RunConfig config, const std::set<std::string>& names) {
  const auto is_removed = [&](const auto& each) {
    return names.contains(each.first) && !WasTyped(config, Concat(each.first, "=", each.second));
  };
  for (NodeConfig& node : config.nodes) {
    if (node.workspace.has_value()) std::erase_if(EnvironmentOf(node, config), is_removed);
  }
  return config;
}

RunConfig WithoutShell(RunConfig config, std::set<std::string> names) {
  names.insert(std::begin(kLoginVariables), std::end(kLoginVariables));
  names.erase("HOME");  // it is stored as {home}, and scripts expect the field `env`
  return WithoutVariables(std::move(config), names);
}

RunConfig ClaimedConfigOf(RunConfig config) {
  const std::vector<std::string> inherited = InheritedVariablesOf(config);
  config.seed = 0;
  config.project.clear();
  std::erase_if(config.secrets, [&](const Secret& each) {
    return each.inherited_size > 0 && std::ranges::count(inherited, each.name) > 0;
  });
  return WithoutShell(std::move(config), {inherited.begin(), inherited.end()});
}

void InheritVariables(RunConfig* config) {
  for (NodeConfig& node : config->nodes) {
    if (!node.workspace.has_value()) continue;
    Environment& env = EnvironmentOf(node, *config);
    std::map<std::string, std::string> variables(env.begin(), env.end());
    for (auto& variable : ShellOf(node)) variables.insert(std::move(variable));
    env.assign(variables.begin(), variables.end());
  }
}

}  // namespace gyre
