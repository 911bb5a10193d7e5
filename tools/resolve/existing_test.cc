#include "tools/resolve/existing_test.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/resolve/environment.h"
#include "tools/run/containers.h"

namespace gyre {
namespace {

// "db=psql" names a node, and "pytest --db=x" does not. A name in capitals is an environment variable if a program
// follows its value: "LEVEL=debug pytest", but not "A=./client --fast".
bool NamesANode(const std::string& typed, const RunConfig& run) {
  const size_t equals = typed.find('=');
  if (equals == std::string::npos) return false;
  const std::string name = typed.substr(0, equals);
  if (IsContainer(run.nodes, name)) return true;
  if (name.find_first_of(" /") != std::string::npos) return false;
  if (std::any_of(name.begin(), name.end(), [](char c) { return c >= 'a' && c <= 'z'; })) return true;
  const absl::StatusOr<NodeCommand> named = ParseNodeCommand("--client", typed);
  const absl::StatusOr<NodeCommand> unnamed = ParseNodeCommand("--client", Concat("=", typed));
  return named.ok() && ResolveBin(named->first_word).ok() && (!unnamed.ok() || !ResolveBin(unnamed->first_word).ok());
}

std::string FreeName(const RunConfig& run) {
  std::string name = "test";
  while (FindNode(run.nodes, name) != nullptr) name.insert(0, "own-");
  return name;
}

absl::StatusOr<NodeCommand> ParseClient(const std::string& typed, const RunConfig& run) {
  return ParseNodeCommand("--client", NamesANode(typed, run) ? typed : Concat(FreeName(run), "=", typed));
}

}  // namespace

absl::StatusOr<UserCommand> PlaceOfClients(const std::string& store) {
  std::error_code error;
  const std::string directory = std::filesystem::current_path(error);
  if (error) return FileError("find", "the current directory", error.value());
  return UserCommand{directory, {std::filesystem::absolute(store, error).lexically_normal()}};
}

absl::StatusOr<Program> ProgramOfClient(const NodeCommand& command, std::vector<std::string> variables,
                                        const std::string& directory, OtherWords* words, std::string_view option) {
  variables.insert(variables.end(), command.variables.begin(), command.variables.end());
  absl::StatusOr<Environment> env = CommandEnvironment(variables, directory);
  if (!env.ok()) return env.status();
  Program program = command.ToProgram(*std::move(env));
  if (absl::Status status = FindProgram(option, &program, &words->notes); !status.ok()) return status;
  return program;
}

absl::Status ResolveExistingTest(const std::string& store, OtherWords* words, RunOptions* options) {
  CHECK(!options->client.empty());
  RunConfig& run = options->config;
  if (options->client.size() > 1) {
    return absl::InvalidArgumentError(
        "--client takes only one test with --compose; to run several, start them from a script.");
  }
  const std::string& typed = options->client[0];
  run.provenance.clients = options->client;
  DisableTestCommands(&run);
  if (IsContainer(run.nodes, typed)) {
    NodeConfig* const service = FindNode(run.nodes, typed);
    service->traits = node_kind::kTestService;
    service->test.words = {typed};
    return absl::OkStatus();
  }
  const absl::StatusOr<NodeCommand> command = ParseClient(typed, run);
  if (!command.ok()) return command.status();
  if (command->nodes.size() > 1) {
    return absl::InvalidArgumentError("--client: the test can run in only one service.");
  }
  const OwnTest test{command->variables, command->words};
  if (IsContainer(run.nodes, command->nodes[0])) {
    NodeConfig* const service = FindNode(run.nodes, command->nodes[0]);
    if (!options->env.empty()) words->notes.emplace_back("--env has no effect: the test runs in a container.");
    service->traits = node_kind::kTest;
    service->test = test;
    if (command->is_script) service->test.words[0] = kContainerShell;
    return absl::OkStatus();
  }
  const absl::StatusOr<UserCommand> place = PlaceOfClients(store);
  if (!place.ok()) return place.status();
  const absl::StatusOr<Program> program = ProgramOfClient(*command, options->env, place->directory, words);
  if (!program.ok()) return program.status();
  AddNode({command->nodes[0], node_kind::kTest, *program, {}, *place, test}, &run.nodes);
  return absl::OkStatus();
}

absl::Status ResolveClients(const std::string& store, OtherWords* words, RunOptions* options) {
  RunConfig& run = options->config;
  if (options->client.empty()) return absl::OkStatus();
  const absl::StatusOr<UserCommand> place = PlaceOfClients(store);
  if (!place.ok()) return place.status();
  run.provenance.clients = options->client;
  for (const std::string& typed : options->client) {
    const absl::StatusOr<NodeCommand> command = ParseClient(typed, run);
    if (!command.ok()) return command.status();
    const absl::StatusOr<Program> program = ProgramOfClient(*command, options->env, place->directory, words);
    if (!program.ok()) return program.status();
    for (const std::string& name : command->nodes) {
      if (IsContainer(run.nodes, name)) {
        return absl::InvalidArgumentError(Concat("--client: ", name,
                                                 " is a service of the compose file; give the "
                                                 "client, which runs on this machine, another name."));
      }
      if (const NodeConfig* other = FindNode(run.nodes, name); other != nullptr && other->traits.is_client) {
        return absl::InvalidArgumentError(Concat("--client: ", EscapeForTerminal(name), " is given two programs."));
      }
      AddNode({.name = name, .traits = node_kind::kClient, .program = *program, .workspace = *place}, &run.nodes);
    }
  }
  return absl::OkStatus();
}

}  // namespace gyre
