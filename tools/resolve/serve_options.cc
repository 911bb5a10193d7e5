#include "tools/resolve/serve_options.h"

#include <algorithm>
#include <filesystem>
#include <map>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/host.h"
#include "sim/nodes/program_words.h"
#include "tools/base/console.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/interpreter.h"
#include "tools/resolve/node_command.h"
#include "tools/run/run.h"
#include "tools/run/serve.h"
#include "tools/run/service_setup.h"
#include "tools/run/worker_pool.h"

namespace gyre {
namespace {

constexpr char kStarted[] = "started";
constexpr char kRejectsRoot[] = "rejects root";
constexpr char kSetupRejectsRoot[] = "setup rejects root";

bool RejectsRoot(const std::string& outcome) { return outcome.ends_with(kRejectsRoot); }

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

RunConfig WithOnlyServers(RunConfig config) {
  std::erase_if(config.nodes, [](const NodeConfig& node) { return !node.traits.listens; });
  config.seed = config.seeds_per_start = 1;
  config.workload = "echo";
  config.time_limit = config.recover_within = Duration();
  config.converge_within = Duration();
  config.faults = {};
  config.nemesis.faults = {};
  config.awaits_episodes = config.repeats_client = false;
  return config;
}

// Runs in a child process, because a run pins its process to one CPU.
std::string TryStart(RunConfig config) {
  if (const auto setups = RunSetups(config); !setups.ok())
    return MentionsRoot(setups.status().message()) ? kSetupRejectsRoot : "failed";
  config = WithOnlyServers(std::move(config));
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

// Returns nullptr if the program's PATH stays as it is.
std::string* PathVariableOf(const RunConfig& run, Program* program) {
  const auto found = std::ranges::find(program->env, "PATH", &Environment::value_type::first);
  return found == program->env.end() || (run.directory.empty() && !program->is_script()) ? nullptr : &found->second;
}

// The PATH of nodes, after each directory of the caller's PATH that has a program or an interpreter of the command.
std::string SearchPathFor(const Program& program) {
  const Words programs = program.bin.ends_with("sh") ? WordsOfProgram(program) : Words{program.bin};
  const Words callers = absl::StrSplit(Project::Around(".").WithRealPaths(CallersVariable("PATH")), ':');
  Words directories = absl::StrSplit(kNodePath, ':');
  const auto usual = std::ssize(directories);
  Words ignored;
  const auto add = [&](const std::filesystem::path& file) {
    const std::string directory = file.parent_path();
    if (std::ranges::count(directories, directory) == 0) directories.insert(directories.end() - usual, directory);
  };
  for (const std::string& name : programs) {
    const absl::StatusOr<std::string> bin = ResolveBin(name);
    if (!bin.ok()) continue;
    const std::string real = BehindShim(*bin, &ignored);
    const std::filesystem::path directory = std::filesystem::path(real).parent_path();
    if (std::ranges::count(callers, directory.string()) > 0 || directory.filename() == "bin") add(real);
    if (const Words interpreter = InterpreterOf(real, &ignored); !interpreter.empty()) add(interpreter[0]);
  }
  return absl::StrJoin(directories, ":");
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

// One command resolves its test several times, and each try costs a whole start.
void ChooseServingUser(RunConfig* config) {
  using Choice = std::pair<std::vector<NodeSpec>, std::string>;
  static auto& known = *new std::vector<Choice>;
  const std::vector<NodeSpec> servers = NodesOf(WithOnlyServers(*config));
  if (const auto choice = std::ranges::find(known, servers, &Choice::first); choice != known.end()) {
    config->serve_as = choice->second;
    return;
  }
  RunConfig as_user = *config;
  as_user.serve_as = "user";
  const std::string as_root = TryStart(*config);
  // If a setup command works only for the user, the servers need no try.
  const bool needs_user = as_root == kSetupRejectsRoot && RunSetups(as_user).ok();
  const std::string other = as_root == kStarted ? "" : needs_user ? kStarted : TryStart(as_user);
  // If both fail, the report should show the error that the user can fix.
  if (other == kStarted || (RejectsRoot(as_root) && !RejectsRoot(other))) config->serve_as = as_user.serve_as;
  if (as_root == kStarted || other == kStarted) known.emplace_back(servers, config->serve_as);
}

absl::StatusOr<NamedProgram> ReadServerCommand(std::string_view option, const std::string& text,
                                               const RunOptions& options) {
  const LocalFiles local = !options.config.directory.empty()                  ? LocalFiles::kNone
                           : options.service.empty() && options.serve.empty() ? LocalFiles::kProgram
                                                                              : LocalFiles::kProgramAndArguments;
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand(option, text, local, options.files);
  if (!command.ok()) return command.status();
  Words variables = options.env;
  variables.insert(variables.end(), command->variables.begin(), command->variables.end());
  const absl::StatusOr<Environment> env = NodeEnvironment(variables);
  if (!env.ok()) return env.status();
  const Program program = command->ToProgram(*env);
  const bool has_own_home = std::ranges::count(*env, Environment::value_type("HOME", kNodeDirectory)) > 0;
  for (const std::string& word : command->is_script&& has_own_home ? WordsOfProgram(program) : Words()) {
    if (!word.starts_with("~/") || !Exists(CallersVariable("HOME") + word.substr(1))) continue;
    return absl::InvalidArgumentError(Concat(option, ": ~ is the node's own directory, which lacks ",
                                             ShellWord(word.substr(2)),
                                             ". Write the absolute path, or add --env HOME."));
  }
  return NamedProgram{command->nodes, program, variables};
}

void ExtendSearchPath(const RunConfig& run, Program* program) {
  std::string* const path = PathVariableOf(run, program);
  if (path != nullptr && *path == kNodePath) *path = SearchPathFor(*program);
}

void ResetSearchPath(const RunConfig& run, Program* program) {
  std::string* const path = PathVariableOf(run, program);
  if (path != nullptr && *path != kNodePath && *path == SearchPathFor(*program)) *path = kNodePath;
}

absl::Status ResolveServices(const OtherWords& words, RunOptions* options) {
  RunConfig& run = options->config;
  const bool is_counted = options->service.empty();
  if (is_counted && options->serve.empty()) {
    if (options->setup.empty() && options->supervise.empty()) return absl::OkStatus();
    return absl::InvalidArgumentError("--setup and --supervise need --service NAME=COMMAND.");
  }
  const char* const option = is_counted ? "--serve" : "--service";
  Words excluded = {"bin", "compose"};
  if (!is_counted) excluded.insert(excluded.end(), {"node", "node-count", "nodes", "nodes-file", "serve"});
  const auto other = std::ranges::find_first_of(excluded, words.given);
  if (other != excluded.end() || words.has_program_arguments) {
    return absl::InvalidArgumentError(Concat(option, " names the nodes and their commands, so remove ",
                                             words.has_program_arguments ? "the words after --" : "--" + *other, "."));
  }
  absl::Status status = RequireOwnClients(option, words, options);
  const Words services =
      is_counted ? Words{Concat(absl::StrJoin(NodeNames(run.nodes), ","), "=", options->serve)} : options->service;
  run.nodes.clear();
  for (uint64_t rank = 0; rank < services.size(); ++rank) {
    const auto named = ReadServerCommand(option, services[rank], *options);
    if (!named.ok()) return named.status();
    for (const std::string& name : named->nodes) {
      run.nodes.push_back(
          {.name = name, .traits = node_kind::kServer, .service = {{.rank = rank, .is_counted = is_counted}}});
      if (!is_counted) run.nodes.back().program = named->program;
    }
    static_cast<Program&>(run.program) = named->program;
    if (is_counted) options->env = named->variables;
  }
  for (const std::string& text : options->setup) {
    const auto named = ReadServerCommand("--setup", text, *options);
    if (!named.ok()) return named.status();
    status.Update(ChangeServices("--setup", named->nodes, &run.nodes,
                                 [&](ServiceSettings* each) { each->setup = named->program; }));
  }
  status.Update(ChangeServices("--supervise", options->supervise, &run.nodes,
                               [](ServiceSettings* each) { each->restarts = true; }));
  return status;
}

Words ServeWords(const RunConfig& config) {
  const auto shown = [&](const Words& names, const Program& program) {
    return ShowNodeCommand(names, program, config.program.env);
  };
  std::map<uint64_t, Words> ranks;
  Words supervised;
  Words setups;
  for (const NodeConfig& node : config.nodes) {
    if (!node.service.has_value()) continue;
    ranks[node.service->rank].push_back(node.name);
    if (node.service->restarts) supervised.push_back(node.name);
    if (node.service->setup) setups.insert(setups.end(), {"--setup", shown({node.name}, *node.service->setup)});
  }
  if (!HasNamedServices(config.nodes)) ranks.clear();
  Words words = ranks.empty() ? Words{"--serve", shown({}, config.program).substr(1)} : Words();
  for (const auto& [rank, names] : ranks) {
    words.insert(words.end(), {"--service", shown(names, ProgramOf(config, *FindNode(config.nodes, names[0])))});
  }
  words.insert(words.end(), setups.begin(), setups.end());
  if (!supervised.empty()) words.insert(words.end(), {"--supervise", absl::StrJoin(supervised, ",")});
  return words;
}

}  // namespace gyre
