#include "tools/run/serve.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tools/run/node_command.h"
#include "tools/run/run.h"
#include "tools/run/worker_pool.h"

namespace gyre {
namespace {

using NodeLists = std::map<std::string, std::vector<std::string>>;

// Replaces {name} by the list, joined by commas, and {name:format} by the list of `format` with each element for %s.
// All other braces stay, so that an argument can be JSON or a shell script.
std::string WithPlaceholdersFilled(const std::string& word, const NodeLists& lists) {
  std::string filled;
  for (size_t i = 0; i < word.size(); ++i) {
    const size_t close = word[i] == '{' && (i == 0 || word[i - 1] != '$') ? word.find('}', i) : std::string::npos;
    const std::string inner = close == std::string::npos ? "" : word.substr(i + 1, close - i - 1);
    const size_t colon = inner.find(':');
    const auto list = lists.find(inner.substr(0, colon));
    if (list == lists.end()) {
      filled += word[i];
      continue;
    }
    const std::string format = colon == std::string::npos ? "%s" : inner.substr(colon + 1);
    filled += absl::StrJoin(list->second, ",", [&](std::string* out, const std::string& element) {
      *out += absl::StrReplaceAll(format, {{"%s", element}});
    });
    i = close;
  }
  return filled;
}

// Starts only the servers. Runs in a child process, because a run pins its process to one CPU.
bool DoServersStart(RunConfig config) {
  std::erase_if(config.nodes, [&](const NodeConfig& node) { return !IsServed(config, node); });
  config.seed = config.seeds_per_start = 1;
  config.workload = "echo";
  config.asked = {};
  config.time_limit = Duration();
  config.faults = {};
  config.nemesis.faults = {};
  config.awaits_episodes = config.repeats_client = false;
  WorkerPool pool(1, [&](uint64_t, int core) -> std::string {
    RunSurroundings surroundings;
    surroundings.core = core;
    const absl::StatusOr<RunResult> result = Run(config, surroundings);
    return result.ok() && result->simulation.reason == EndReason::kSetupFailed ? "failed" : "started";
  });
  WorkerPool::Ended ended;
  return !pool.Start(0).ok() || !pool.WaitOne(&ended) || ended.line != "failed";
}

}  // namespace

void ChooseServingUser(RunConfig* config) {
  RunConfig as_user = *config;
  as_user.serve_as = "user";
  if (!DoServersStart(*config) && DoServersStart(as_user)) config->serve_as = as_user.serve_as;
}

absl::Status ReadServeCommand(const OtherWords& words, RunOptions* options) {
  RunConfig& run = options->config;
  if (!run.program.bin.empty() || !options->compose.empty() || words.has_program_arguments) {
    return absl::InvalidArgumentError(
        "--serve takes the whole command of a server. It cannot be combined with --bin, --compose or words after --.");
  }
  if (std::find(words.given.begin(), words.given.end(), "workload") == words.given.end()) {
    run.workload = kCommandsWorkload;
  }
  if (run.workload == kCommandsWorkload ? options->client.empty() : run.typed.workload.empty()) {
    return absl::InvalidArgumentError(
        "--serve needs your own clients: a workload program (-w ./workload.py) or a test (--client COMMAND). "
        "`gyre new python workload` writes a workload program.");
  }
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand("--serve", Concat("=", options->serve));
  if (!command.ok()) return command.status();
  run.serves = true;
  run.nodes = DefaultServedNodes();
  run.program.bin = command->words[0];
  run.program.args.assign(command->words.begin() + 1, command->words.end());
  // A node starts in an empty directory, so `python3 server.py` needs the script's absolute path.
  for (std::string& argument : run.program.args) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(argument, ignored)) continue;
    argument = std::filesystem::absolute(argument, ignored).lexically_normal();
  }
  options->env.insert(options->env.end(), command->variables.begin(), command->variables.end());
  return absl::OkStatus();
}

bool IsServed(const RunConfig& config, const NodeConfig& node) {
  return config.serves && node.role == NodeConfig::Role::kServer;
}

Program ServedProgramOf(const RunConfig& config, const NodeConfig& node) {
  NodeLists lists = {{"node", {node.name}}, {"nodes", {}}, {"peers", {}}};
  for (const NodeConfig& other : config.nodes) {
    if (!IsServed(config, other)) continue;
    if (other.name == node.name) lists["index"] = {Concat(lists["nodes"].size())};
    lists["nodes"].push_back(other.name);
    if (other.name != node.name) lists["peers"].push_back(other.name);
  }
  Program program = ProgramOf(config, node);
  std::map<std::string, std::string> variables(program.env.begin(), program.env.end());
  variables.insert(
      {{"GYRE_INDEX", "{index}"}, {"GYRE_NODE", "{node}"}, {"GYRE_NODES", "{nodes}"}, {"GYRE_PEERS", "{peers}"}});
  program.env.assign(variables.begin(), variables.end());
  for (auto& [name, value] : program.env) value = WithPlaceholdersFilled(value, lists);
  for (std::string& argument : program.args) argument = WithPlaceholdersFilled(argument, lists);
  return program;
}

std::string ServeCommandOf(const RunConfig& config) {
  return ShowNodeCommand({}, config.program, config.program.env).substr(1);
}

}  // namespace gyre
