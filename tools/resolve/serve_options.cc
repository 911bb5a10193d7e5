#include "tools/resolve/serve_options.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/resolve/node_command.h"
#include "tools/run/run.h"
#include "tools/run/worker_pool.h"

namespace gyre {
namespace {

constexpr char kStarted[] = "started";
constexpr char kRejectsRoot[] = "rejects root";

std::string OutcomeOfStart(const SimulationResult& simulation) {
  if (simulation.reason != EndReason::kSetupFailed) return kStarted;
  const auto mentions_root = [](const RunFinding& finding) {
    const Json* log = finding.facts.Find("stderr");
    const std::vector<std::string> words = absl::StrSplit(log ? log->AsString() : "", absl::ByAnyChar(" \n\"'.,"));
    return std::ranges::count(words, "root") > 0;
  };
  return std::ranges::any_of(simulation.findings, mentions_root) ? kRejectsRoot : "failed";
}

// Starts only the servers. Runs in a child process, because a run pins its process to one CPU.
std::string TryStart(RunConfig config) {
  std::erase_if(config.nodes, [](const NodeConfig& node) { return !node.traits.listens; });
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
    return result.ok() ? OutcomeOfStart(result->simulation) : kStarted;
  });
  WorkerPool::Ended ended;
  return pool.Start(0).ok() && pool.WaitOne(&ended) && !ended.line.empty() ? ended.line : kStarted;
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
  if (std::find(words.given.begin(), words.given.end(), "workload") == words.given.end()) {
    run.workload = kCommandsWorkload;
  }
  if (run.workload == kCommandsWorkload ? options->client.empty() : run.provenance.workload.empty()) {
    return absl::InvalidArgumentError(
        "--serve needs your own clients: a workload program (-w ./workload.py) or a test (--client COMMAND). "
        "`gyre new python workload` writes a workload program.");
  }
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand("--serve", Concat("=", options->serve));
  if (!command.ok()) return command.status();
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

std::string ServeCommandOf(const RunConfig& config) {
  return ShowNodeCommand({}, config.program, config.program.env).substr(1);
}

}  // namespace gyre
