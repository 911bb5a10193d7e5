#include "tools/resolve/serve_options.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/console.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/interpreter.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/shell_line.h"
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

// A node that starts in an empty directory needs the absolute path in `python3 server.py`.
void MakeFileArgumentsAbsolute(Program* program) {
  for (std::string& argument : program->args) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(argument, ignored)) continue;
    argument = std::filesystem::absolute(argument, ignored).lexically_normal();
  }
}

// gyre cannot rewrite the paths in a script.
absl::Status CheckFilesOfScript(std::string_view option, const Words& words, const RunConfig& run) {
  for (const std::string& word : run.directory.empty() && run.files.empty() ? words : Words()) {
    if (word.starts_with('/') || !Exists(word) || IsDirectory(word)) continue;
    return absl::InvalidArgumentError(Concat(option,
                                             ": the command runs through a shell in an empty directory, which lacks ",
                                             ShellWord(word), ". ", kViewAdvice));
  }
  return absl::OkStatus();
}

std::string* PathVariableOf(Program* program) {
  const auto found = std::ranges::find(program->env, "PATH", &Environment::value_type::first);
  return found == program->env.end() ? nullptr : &found->second;
}

// The PATH of nodes, after each directory of the caller's PATH that has a program or an interpreter of the command.
std::string SearchPathFor(const Program& program) {
  Words programs = {program.bin};
  if (program.bin.ends_with("sh") && program.args.size() == 2)
    programs = absl::StrSplit(program.args[1], absl::ByAnyChar(" \t\n;&|()'\""), absl::SkipEmpty());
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

bool ServersStart(const RunConfig& config) { return TryStart(config) == kStarted; }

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

absl::Status ReadServeCommand(const OtherWords& words, RunOptions* options) {
  RunConfig& run = options->config;
  if (!run.program.bin.empty() || !options->compose.empty() || words.has_program_arguments) {
    return absl::InvalidArgumentError(
        "--serve takes the whole command of a server. It cannot be combined with --bin, --compose or words after --.");
  }
  if (absl::Status status = RequireOwnClients("--serve", words, options); !status.ok()) return status;
  const absl::StatusOr<NamedProgram> named = ReadServerCommand("--serve", Concat("=", options->serve), options);
  if (!named.ok()) return named.status();
  run.nodes = DefaultServedNodes();
  static_cast<Program&>(run.program) = named->program;
  options->env = named->variables;
  return absl::OkStatus();
}

absl::StatusOr<NamedProgram> ReadNamedProgram(std::string_view option, const std::string& text, Words variables) {
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand(option, text);
  if (!command.ok()) return command.status();
  variables.insert(variables.end(), command->variables.begin(), command->variables.end());
  const absl::StatusOr<Environment> environment = NodeEnvironment(variables);
  if (!environment.ok()) return environment.status();
  const Words& words = command->words;
  return NamedProgram{command->nodes, {words[0], {words.begin() + 1, words.end()}, *environment}, variables};
}

absl::StatusOr<NamedProgram> ReadServerCommand(std::string_view option, const std::string& text, RunOptions* options) {
  const size_t start = std::min(text.find('='), text.size() - 1) + 1;
  const auto read = [&](const std::string& line) {
    return ReadNamedProgram(option, text.substr(0, start) + line, options->env);
  };
  absl::StatusOr<NamedProgram> named = read(WithoutComments(text.substr(start)));
  if (!named.ok()) return named;
  const ShellReading reading = ReadShellLine(text.substr(start), named->program.env, options->prefers_shell);
  named = read(reading.line);
  if (!named.ok()) return named;
  Program& program = named->program;
  if (!reading.difference.word.empty()) options->shell_differences.emplace_back(option, reading.difference);
  if (reading.shell.empty()) {
    if (options->config.directory.empty()) MakeFileArgumentsAbsolute(&program);
    return named;
  }
  program.args.push_back(program.bin);
  if (absl::Status status = CheckFilesOfScript(option, program.args, options->config); !status.ok()) return status;
  const Program shell = {reading.shell, {"-c", ServerScriptOf(reading.line)}, *NodeEnvironment(options->env)};
  return NamedProgram{named->nodes, shell, options->env};
}

void ExtendSearchPath(Program* program) {
  std::string* const path = PathVariableOf(program);
  if (path != nullptr && *path == kNodePath) *path = SearchPathFor(*program);
}

void ResetSearchPath(Program* program) {
  std::string* const path = PathVariableOf(program);
  if (path != nullptr && *path != kNodePath && *path == SearchPathFor(*program)) *path = kNodePath;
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
    const auto named = ReadServerCommand("--service", options->service[rank], options);
    if (!named.ok()) return named.status();
    for (const std::string& name : named->nodes)
      run.nodes.push_back({.name = name, .program = named->program, .service = ServiceSettings{rank}});
    static_cast<Program&>(run.program) = named->program;
  }
  for (const std::string& text : options->setup) {
    const auto named = ReadServerCommand("--setup", text, options);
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
    const Words& args = program.args;
    const bool is_script = args.size() == 2 && args[0] == "-c" && program.env == config.program.env &&
                           ReadShellLine(args[1], program.env).shell == program.bin &&
                           ServerScriptOf(WithoutComments(args[1])) == args[1];
    return is_script ? Concat(absl::StrJoin(names, ","), "=", args[1])
                     : ShowNodeCommand(names, program, config.program.env);
  };
  if (!HasServices(config.nodes)) return {"--serve", shown({}, config.program).substr(1)};
  std::map<uint64_t, Words> ranks;
  Words supervised;
  Words setups;
  for (const NodeConfig& node : config.nodes) {
    if (!node.service.has_value()) continue;
    ranks[node.service->rank].push_back(node.name);
    if (node.service->restarts) supervised.push_back(node.name);
    if (node.service->setup) setups.insert(setups.end(), {"--setup", shown({node.name}, *node.service->setup)});
  }
  Words words;
  for (const auto& [rank, names] : ranks) {
    words.insert(words.end(), {"--service", shown(names, ProgramOf(config, *FindNode(config.nodes, names[0])))});
  }
  words.insert(words.end(), setups.begin(), setups.end());
  if (!supervised.empty()) words.insert(words.end(), {"--supervise", absl::StrJoin(supervised, ",")});
  return words;
}

}  // namespace gyre
