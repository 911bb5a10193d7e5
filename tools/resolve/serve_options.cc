#include "tools/resolve/serve_options.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/node_command.h"
#include "tools/run/run.h"
#include "tools/run/service_setup.h"
#include "tools/run/worker_pool.h"

namespace gyre {
namespace {

constexpr char kStarted[] = "started";
constexpr char kRejectsRoot[] = "rejects root";

bool MentionsRoot(absl::string_view log) {
  const std::vector<std::string> words = absl::StrSplit(log, absl::ByAnyChar(" \n\"'.,"));
  return std::ranges::count(words, "root") > 0;
}

std::string OutcomeOfStart(const SimulationResult& simulation) {
  if (simulation.reason != EndReason::kSetupFailed) return kStarted;
  const auto mentions_root = [](const RunFinding& finding) {
    const Json* log = finding.facts.Find("stderr");
    return log != nullptr && MentionsRoot(log->AsString());
  };
  return std::ranges::any_of(simulation.findings, mentions_root) ? kRejectsRoot : "failed";
}

// Starts only the servers. Runs in a child process, because a run pins its process to one CPU.
std::string TryStart(RunConfig config) {
  if (const auto setups = RunSetups(config); !setups.ok())
    return MentionsRoot(setups.status().message()) ? kRejectsRoot : "failed";
  std::erase_if(config.nodes, [](const NodeConfig& node) { return !node.traits.listens; });
  config.seed = config.seeds_per_start = 1;
  config.workload = "echo";
  config.time_limit = Duration();
  config.faults = {};
  config.nemesis.faults = {};
  config.awaits_episodes = config.repeats_client = false;
  WorkerPool pool(1, [&](uint64_t, int core) -> std::string {
    RunSurroundings surroundings;
    surroundings.core = core;
    const absl::StatusOr<RunResult> result = Run(config, surroundings);
    return result.ok() ? OutcomeOfStart(result->simulation) : kStarted;
  });
  WorkerPool::Ended ended;
  return pool.Start(0).ok() && pool.WaitOne(&ended) && !ended.line.empty() ? ended.line : kStarted;
}

absl::Status RequireOwnClients(std::string_view option, const OtherWords& words, RunOptions* options) {
  RunConfig& run = options->config;
  if (std::ranges::count(words.given, "workload") == 0) run.workload = kCommandsWorkload;
  if (run.workload == kCommandsWorkload ? !options->client.empty() : !run.provenance.workload.empty())
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      Concat(option,
             " needs your own clients: a workload program (-w ./workload.py) or a test (--client COMMAND). "
             "`gyre new python workload` writes a workload program."));
}

// Reads NAMES=COMMAND.
absl::StatusOr<std::pair<Words, Program>> ReadNamedProgram(std::string_view option, const std::string& text,
                                                           Words variables) {
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand(option, text);
  if (!command.ok()) return command.status();
  variables.insert(variables.end(), command->variables.begin(), command->variables.end());
  const absl::StatusOr<Environment> environment = NodeEnvironment(variables);
  if (!environment.ok()) return environment.status();
  Program program = {command->words[0], {command->words.begin() + 1, command->words.end()}, *environment};
  for (const char* word : {"&&", "||", "|", ">", ">>"}) {
    if (std::ranges::count(program.args, word) == 0) continue;
    return absl::InvalidArgumentError(Concat(option, " ", EscapeForTerminal(command->nodes[0]),
                                             ": gyre runs no shell, so ", word,
                                             " has no meaning. Use a script, or sh -c '...'."));
  }
  MakeFileArgumentsAbsolute(&program);
  return std::pair(command->nodes, std::move(program));
}

absl::Status ChangeServices(std::string_view option, const Words& names, NodeList* nodes,
                            absl::FunctionRef<void(ServiceSettings*)> change) {
  for (const std::string& name : names) {
    if (absl::Status status = CheckIsNode(option, name, NodeNames(*nodes)); !status.ok()) return status;
    change(&*FindNode(*nodes, name)->service);
  }
  return absl::OkStatus();
}

}  // namespace

void ChooseServingUser(RunConfig* config) {
  RunConfig as_user = *config;
  as_user.serve_as = "user";
  const std::string as_root = TryStart(*config);
  if (as_root == kStarted) return;
  // If both fail, the report should show the error that the user can fix.
  const std::string other = TryStart(as_user);
  if (other == kStarted || (as_root == kRejectsRoot && other != kRejectsRoot)) config->serve_as = as_user.serve_as;
}

absl::Status ReadServeCommand(const OtherWords& words, RunOptions* options) {
  RunConfig& run = options->config;
  if (!run.program.bin.empty() || !options->compose.empty() || words.has_program_arguments) {
    return absl::InvalidArgumentError(
        "--serve takes the whole command of a server. It cannot be combined with --bin, --compose or words after --.");
  }
  if (absl::Status status = RequireOwnClients("--serve", words, options); !status.ok()) return status;
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand("--serve", Concat("=", options->serve));
  if (!command.ok()) return command.status();
  run.nodes = DefaultServedNodes();
  run.program.bin = command->words[0];
  run.program.args.assign(command->words.begin() + 1, command->words.end());
  MakeFileArgumentsAbsolute(&run.program);
  options->env.insert(options->env.end(), command->variables.begin(), command->variables.end());
  return absl::OkStatus();
}

void MakeFileArgumentsAbsolute(Program* program) {
  for (std::string& argument : program->args) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(argument, ignored)) continue;
    argument = std::filesystem::absolute(argument, ignored).lexically_normal();
  }
}

absl::Status ResolveServices(OtherWords* words, RunOptions* options) {
  RunConfig& run = options->config;
  if (options->service.empty())
    return absl::InvalidArgumentError("--setup and --supervise need --service NAME=COMMAND.");
  for (const char* other : {"bin", "compose", "node", "node-count", "nodes", "nodes-file", "serve"}) {
    if (std::ranges::count(words->given, other) == 0 && !words->has_program_arguments) continue;
    return absl::InvalidArgumentError(Concat("--service names the nodes and their commands, so remove ",
                                             words->has_program_arguments ? "the words after --" : Concat("--", other),
                                             "."));
  }
  absl::Status status = RequireOwnClients("--service", *words, options);
  run.nodes.clear();
  for (uint64_t rank = 0; rank < options->service.size(); ++rank) {
    const auto named = ReadNamedProgram("--service", options->service[rank], options->env);
    if (!named.ok()) return named.status();
    for (const std::string& name : named->first)
      run.nodes.push_back({.name = name, .program = named->second, .service = ServiceSettings{rank}});
    static_cast<Program&>(run.program) = named->second;
  }
  for (const std::string& text : options->setup) {
    const auto named = ReadNamedProgram("--setup", text, options->env);
    if (!named.ok()) return named.status();
    status.Update(ChangeServices("--setup", named->first, &run.nodes,
                                 [&](ServiceSettings* each) { each->setup = named->second; }));
  }
  status.Update(ChangeServices("--supervise", options->supervise, &run.nodes,
                               [](ServiceSettings* each) { each->restarts = true; }));
  return status;
}

std::string ServeWords(const RunConfig& config) {
  const auto shown = [&](const Words& names, const Program& program) {
    return ShowNodeCommand(names, program, config.program.env);
  };
  if (!HasServices(config.nodes)) return Concat(" --serve ", ShellWord(shown({}, config.program).substr(1)));
  std::map<uint64_t, Words> ranks;
  Words supervised;
  std::string setups;
  for (const NodeConfig& node : config.nodes) {
    if (!node.service.has_value()) continue;
    ranks[node.service->rank].push_back(node.name);
    if (node.service->restarts) supervised.push_back(node.name);
    if (node.service->setup) setups += Concat(" --setup ", ShellWord(shown({node.name}, *node.service->setup)));
  }
  std::string words;
  for (const auto& [rank, names] : ranks) {
    words += Concat(" --service ", ShellWord(shown(names, ProgramOf(config, *FindNode(config.nodes, names[0])))));
  }
  return Concat(words, setups, supervised.empty() ? "" : " --supervise ", absl::StrJoin(supervised, ","));
}

}  // namespace gyre
