#include "tools/resolve/workload_options.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/nodes/program_words.h"
#include "tools/resolve/existing_test.h"
#include "tools/resolve/node_command.h"
#include "tools/run/containers.h"
#include "tools/run/properties.h"
#include "tools/run/workload_program.h"
#include "workloads/judges.h"

namespace gyre {
namespace {

// The stem of the workload's source or binary: "seats" for `node ./seats.js --fast`.
std::string NameOfWorkload(const Program& program) {
  const Words words = WordsOfProgram(program);
  const auto script = std::find_if(words.begin() + 1, words.end(), [](const std::string& word) {
    std::error_code ignored;
    return !word.ends_with("/activate") && std::filesystem::is_regular_file(word, ignored);
  });
  const std::string& path = script == words.end() ? program.bin : *script;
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
  return NodeConfig{.name = "workload", .traits = node_kind::kWorkload, .program = *program, .workspace = *place};
}

// A check that matches no event passes, and only a required label shows that.
void NoteUnguardedCheck(const WorkloadDescription& description, std::vector<std::string>* notes) {
  if (!description.checks_events || !description.required_labels.empty()) return;
  notes->emplace_back("check_events has no required label, so a pass does not show that it checked anything.");
}

}  // namespace

bool IsWorkloadCommand(const std::string& typed) {
  if (FindJudge(typed) != nullptr) return false;
  return typed.find_first_of("/. ") != std::string::npos || (Exists(typed) && !IsDirectory(typed));
}

absl::Status ResolveWorkloadProgram(const std::string& store, OtherWords* words, RunOptions* options) {
  RunConfig& run = options->config;
  absl::StatusOr<NodeConfig> node = WorkloadNode(run.provenance.workload, store, options->env, words);
  if (!node.ok()) return node.status();
  while (FindNode(run.nodes, node->name) != nullptr) node->name.insert(0, "own-");
  run.workload = NameOfWorkload(*node->program);
  DisableTestCommands(&run);
  AddNode(*std::move(node), &run.nodes);

  const absl::StatusOr<std::unique_ptr<WorkloadProgram>> program = StartWorkloadProgram(run);
  if (!program.ok()) return program.status();
  const WorkloadDescription& description = (*program)->description();
  run.asked = description.nodes;
  run.keeps_clients = description.keeps_clients;
  run.has_trials = description.serial.has_value();
  for (const NodeConfig& each : run.nodes) {
    const bool is_last = each.service && each.service->rank > 0 && each.service->rank == LastRankOf(run.nodes);
    if (is_last && description.nodes.empty()) run.asked.push_back(each.name);
  }
  for (const std::string& name : run.asked) {
    absl::Status status = CheckIsNode("The workload's nodes", name, ServerNames(run.nodes));
    if (!status.ok()) return status;
  }
  NoteUnguardedCheck(description, &words->notes);
  if (!description.checks_history() && !description.checks_events && options->properties.empty()) {
    words->notes.emplace_back(
        "The workload has no model, check or checker. A run fails only by a crash, an assertion or a failed recovery.");
  } else if (!description.final_ops.empty() && !description.checks_final && !description.checks &&
             !description.has_model && !description.checks_events && description.checker.empty()) {
    words->notes.emplace_back("The workload has final operations, but no final check. Check that method's name.");
  }
  return absl::OkStatus();
}

absl::Status ResolveProperties(const std::string& typed, std::vector<std::string>* notes, RunConfig* run) {
  if (typed.empty()) return absl::OkStatus();
  const absl::StatusOr<NodeCommand> command = ParseNodeCommand("--properties", Concat("=", typed));
  if (!command.ok()) return command.status();
  std::map<std::string, std::string> variables;
  for (const std::string& text : command->variables)
    variables[text.substr(0, text.find('='))] = text.substr(text.find('=') + 1);
  Program program = command->ToProgram({variables.begin(), variables.end()});
  if (absl::Status status = FindProgram("--properties", &program, notes); !status.ok()) return status;
  std::error_code ignored;  // FindProgram has found the directory
  run->properties = {std::move(program), std::filesystem::current_path(ignored)};
  run->provenance.properties = typed;
  const absl::StatusOr<std::unique_ptr<WorkloadProgram>> started = StartPropertiesProgram(*run);
  if (started.ok()) NoteUnguardedCheck((*started)->description(), notes);
  return started.status();
}

absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartWorkloadCommand(const std::string& typed) {
  OtherWords ignored;
  const absl::StatusOr<NodeConfig> node = WorkloadNode(typed, "store", {}, &ignored);
  if (!node.ok()) return node.status();
  return StartProgramOf(*node, Duration());
}

}  // namespace gyre
