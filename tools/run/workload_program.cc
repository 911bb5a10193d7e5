#include "tools/run/workload_program.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/run/containers.h"
#include "tools/run/existing_test.h"
#include "tools/run/node_command.h"
#include "tools/run/run.h"
#include "workloads/judges.h"
#include "workloads/program_check.h"
#include "workloads/program_load.h"

namespace gyre {
namespace {

// REQUIRES: `status` is an error of workloads/program.h.
absl::Status EscapedMistake(const absl::Status& status) {
  return absl::UnknownError(EscapeLines(ToStd(status.message())));
}

// The stem of the workload's source or binary: "seats" for `node ./seats.js --fast`.
std::string NameOfWorkload(const Program& program) {
  std::string path = program.bin;
  const auto script = std::find_if(program.args.begin(), program.args.end(), [](const std::string& argument) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(argument, ignored);
  });
  if (script != program.args.end()) path = *script;
  constexpr size_t kMaxLength = 48;
  std::string name = std::filesystem::path(path).stem().string().substr(0, kMaxLength);
  for (char& c : name) {
    if (!absl::ascii_isalnum(static_cast<unsigned char>(c)) && (c != '-' || &c == name.data())) c = '_';
  }
  // The name is a directory of the store, which also has the built-in workloads and two entries of its own.
  const bool is_taken = FindJudge(name) != nullptr || name == "latest" || name == "sweeps";
  return is_taken ? name + "-program" : name;
}

absl::StatusOr<NodeConfig> WorkloadNode(const std::string& typed, const std::string& store,
                                        const std::vector<std::string>& variables, OtherWords* words) {
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand("-w", Concat("=", typed));
  if (!command.ok()) return command.status();
  const absl::StatusOr<UserCommand> place = PlaceOfClients(store);
  if (!place.ok()) return place.status();
  const absl::StatusOr<Program> program = ProgramOfClient(*command, variables, place->directory, words, "-w");
  if (!program.ok()) return program.status();
  return NodeConfig{.name = "workload", .role = NodeConfig::Role::kWorkload, .program = *program, .workspace = *place};
}

absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartProgramOf(const NodeConfig& node, Duration limit) {
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> program =
      WorkloadProgram::Start(*node.program, node.workspace->directory, limit);
  if (!program.ok()) return EscapedMistake(program.status());
  return program;
}

}  // namespace

bool IsWorkloadCommand(const std::string& typed) {
  if (FindJudge(typed) != nullptr) return false;
  return typed.find_first_of("/. ") != std::string::npos || (Exists(typed) && !IsDirectory(typed));
}

absl::Status ResolveWorkloadProgram(const std::string& store, OtherWords* words, RunOptions* options) {
  RunConfig& run = options->config;
  absl::StatusOr<NodeConfig> node = WorkloadNode(run.typed.workload, store, options->env, words);
  if (!node.ok()) return node.status();
  while (FindNode(run.nodes, node->name) != nullptr) node->name.insert(0, "own-");
  run.workload = NameOfWorkload(*node->program);
  DisableTestCommands(&run);
  AddNode(*std::move(node), &run.nodes);

  const absl::StatusOr<std::unique_ptr<WorkloadProgram>> program = StartWorkloadProgram(run);
  if (!program.ok()) return program.status();
  const WorkloadDescription& description = (*program)->description();
  run.asked = description.nodes;
  for (const std::string& name : run.asked) {
    absl::Status status = CheckIsNode("The workload's nodes", name, ServerNames(run.nodes));
    if (!status.ok()) return status;
  }
  if (!description.has_model && !description.checks && !description.checks_final && description.checker.empty()) {
    words->notes.emplace_back(
        "The workload has no model, check or checker. Only a crash or an assertion can fail a run.");
  } else if (!description.final_ops.empty() && !description.checks_final && !description.checks) {
    words->notes.emplace_back("The workload has final operations, but no final check. Check that method's name.");
  }
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartWorkloadProgram(const RunConfig& config) {
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> program =
      StartProgramOf(*WorkloadNodeOf(config), config.step_wall_limit);
  if (!program.ok()) return program;
  const absl::Status can_run = CheckCanRun((*program)->description(), !config.serves && config.compose.empty());
  if (!can_run.ok()) return EscapedMistake(can_run);
  return program;
}

absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartWorkloadCommand(const std::string& typed) {
  OtherWords ignored;
  const absl::StatusOr<NodeConfig> node = WorkloadNode(typed, "store", {}, &ignored);
  if (!node.ok()) return node.status();
  return StartProgramOf(*node, Duration());
}

absl::StatusOr<std::unique_ptr<ProgramRun>> ProgramRun::Start(const RunConfig& config) {
  if (WorkloadNodeOf(config) == nullptr) return std::unique_ptr<ProgramRun>();
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> program = StartWorkloadProgram(config);
  if (!program.ok()) return program.status();
  return std::make_unique<ProgramRun>(&config, *std::move(program));
}

Workload ProgramRun::MakeWorkload(const WorkloadOptions& options, Decisions* decisions) {
  return MakeProgramWorkload({program_.get(), WorkloadNodeOf(config_)->name, decisions, &mistake_}, options);
}

void ProgramRun::WatchLog(SimulationHooks* hooks) {
  constexpr size_t kKeptBytes = 8192;
  const auto own = static_cast<size_t>(WorkloadNodeOf(config_) - config_.nodes.data());
  hooks->log = [this, own, log = std::move(hooks->log)](size_t node, Instant time, std::string_view bytes) {
    log(node, time, bytes);
    if (node == own) log_ += bytes;
    if (log_.size() > 2 * kKeptBytes) log_.erase(0, log_.size() - kKeptBytes);
  };
}

absl::StatusOr<Verdict> ProgramRun::Check(const SimulationResult& simulation) {
  mistake_.Update(CheckWorkloadNode(simulation));
  if (!mistake_.ok()) return EscapedMistake(mistake_);
  absl::StatusOr<Verdict> verdict = CheckWithProgram(*program_, simulation.history, CheckOptionsOf(config_));
  if (!verdict.ok()) return EscapedMistake(verdict.status());
  return verdict;
}

absl::Status ProgramRun::CheckWorkloadNode(const SimulationResult& simulation) const {
  const std::string& name = WorkloadNodeOf(config_)->name;
  const std::string tail = IndentedTail(log_);
  bool has_server_failed = false;
  for (const RunFinding& finding : simulation.findings) {
    // An assertion in the workload is about the system.
    if (!finding.invalidates || finding.kind == "assertion") continue;
    if (finding.node == name && finding.facts.Find("what") != nullptr && *finding.facts.Find("what") == Json("long-line")) {
      return absl::InvalidArgumentError(Concat("The workload's invoke returned a result of more than ",
                                               config_.max_line_bytes >> 20,
                                               " MiB. Return less, such as a hash, or raise --max-line."));
    }
    if (finding.node == name) {
      const bool has_exited = finding.kind == "exit" || finding.kind == "signal";
      return absl::InvalidArgumentError(Concat("The workload ", has_exited ? "exited" : "failed (" + finding.kind + ")",
                                               " inside the simulation", tail.empty() ? "." : ":", tail));
    }
    has_server_failed = true;
  }
  if (simulation.reason != EndReason::kSetupFailed || has_server_failed) return absl::OkStatus();
  const Json::Array& failures = simulation.end_facts.Find("failures")->AsArray();
  if (failures.empty() || *failures[0].Find("node") != Json(name)) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("The workload's setup did not succeed within ",
                                           ToString(config_.init_timeout), " of virtual time (--init-timeout)",
                                           tail.empty() ? "." : ":", tail));
}

}  // namespace gyre
