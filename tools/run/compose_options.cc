#include "tools/run/compose_options.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <string>
#include <system_error>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/host/host.h"
#include "tools/compose/compose.h"
#include "tools/images/image_store.h"
#include "tools/run/containers.h"
#include "tools/run/environment.h"
#include "tools/run/interpreter.h"
#include "tools/run/node_command.h"
#include "tools/terminal/console.h"

namespace gyre {
namespace {

// Containers have more to do before they are ready than a node, and databases need more room.
constexpr Duration kTimeToStart = Seconds(300);
// Where nothing shows that setup-complete will be reported. Each run of such a cluster pays for the wait.
constexpr Duration kShortSetup = Seconds(10);
constexpr uint64_t kFileBytes = uint64_t{4} << 30;

bool IsGiven(const std::vector<std::string>& given, std::string_view name) {
  return std::find(given.begin(), given.end(), name) != given.end();
}

// The containers that an adapter is for: those that it names or, without names, all that are under test.
std::vector<std::string> ServicesOf(const RunConfig& run, std::string* adapter) {
  const size_t equals = adapter->find('=');
  std::vector<std::string> names = absl::StrSplit(adapter->substr(0, equals), ',');
  const auto is_container = [&](const std::string& name) { return run.containers.contains(name); };
  if (equals != std::string::npos && std::all_of(names.begin(), names.end(), is_container)) {
    adapter->erase(0, equals + 1);
    return names;
  }
  names.clear();
  std::copy_if(run.nodes.begin(), run.nodes.end(), std::back_inserter(names),
               [&](const std::string& node) { return IsTested(run, node); });
  return names;
}

// A node for each container that is asked, which runs the adapter.
absl::Status AddAdapters(const std::vector<std::string>& adapters, OtherWords* words, RunConfig* run) {
  const std::vector<std::string> containers = run->nodes;
  for (std::string adapter : adapters) {
    const std::vector<std::string> services = ServicesOf(*run, &adapter);
    for (const std::string& service : services) {
      const std::string node = service + kAdapterEnding;
      absl::StatusOr<NodeCommand> command = ParseNodeCommand("--adapter", Concat(node, "=", adapter));
      if (!command.ok()) return command.status();
      command->variables.push_back("GYRE_SERVICE=" + service);
      command->variables.push_back("GYRE_SERVICES=" + absl::StrJoin(services, ","));
      absl::StatusOr<Environment> environment = NodeEnvironment(command->variables);
      const absl::StatusOr<std::string> bin = ResolveBin(command->words[0], "--adapter");
      if (!environment.ok() || !bin.ok()) return environment.ok() ? bin.status() : environment.status();
      Program program{.bin = BehindShim(*bin, &words->notes),
                      .args = {command->words.begin() + 1, command->words.end()},
                      .env = *environment};
      program.interpreter = InterpreterOf(program.bin, &words->notes);
      if (!run->own_programs.emplace(node, std::move(program)).second) {
        return absl::InvalidArgumentError(Concat("--adapter: ", service, " is given two programs."));
      }
      run->nodes.push_back(node);
    }
  }
  return absl::OkStatus();
}

bool HasCommands(const ContainerNode& node) { return !node.container.test_commands.empty(); }

Duration TimeForSetup(const std::vector<ContainerNode>& nodes) {
  const auto reports = [](const ContainerNode& node) { return node.reports_setup; };
  if (std::any_of(nodes.begin(), nodes.end(), reports)) return kTimeToStart;
  return std::any_of(nodes.begin(), nodes.end(), HasCommands) ? kShortSetup : Duration();
}

std::string WholePath(const std::string& file) {
  std::error_code error;
  const std::filesystem::path whole = std::filesystem::absolute(file, error);
  return error ? file : whole.lexically_normal().string();
}

}  // namespace

void SetDefaultsOfContainers(const std::vector<std::string>& given, RunConfig* run) {
  if (!IsGiven(given, "workload")) run->workload = kUsualOfContainers;
  if (!IsGiven(given, "init-timeout")) run->init_timeout = kTimeToStart;
  if (!IsGiven(given, "max-files")) run->limits.file_bytes = kFileBytes;
}

absl::Status ResolveCompose(OtherWords* words, RunOptions* options) {
  RunConfig& run = options->config;
  for (const char* name : {"bin", "env", "node", "node-count", "nodes", "nodes-file"}) {
    if (!IsGiven(words->given, name)) continue;
    return absl::InvalidArgumentError(
        Concat("--", name, " and --compose do not go together: the compose file says which nodes there are, and what "
               "they run."));
  }
  if (words->has_program_arguments) {
    return absl::InvalidArgumentError(
        "Words after -- are arguments of --bin; a service has its own in the compose file.");
  }
  const UserNamespace ids = EnterUserNamespace();
  if (!ids.advice.empty()) words->notes.push_back(ids.advice);
  const Console console;
  ImageStore store(ImageStore::UsualDirectory(), console);
  for (const std::string& archive : options->images) {
    const auto added = store.Add(archive);
    if (!added.ok()) return added.status();
  }
  absl::StatusOr<ComposeCluster> cluster =
      ReadCompose(options->compose, [&](const std::string& reference) { return store.Find(reference); });
  if (!cluster.ok()) return cluster.status();
  words->notes.insert(words->notes.end(), cluster->notes.begin(), cluster->notes.end());
  for (const std::string& file : options->compose) run.compose.push_back(WholePath(file));
  run.usual_setup_timeout = TimeForSetup(cluster->nodes);
  if (!IsGiven(words->given, "setup-timeout")) run.setup_timeout = run.usual_setup_timeout;
  if (options->adapter.empty() && options->client.empty() &&
      std::none_of(cluster->nodes.begin(), cluster->nodes.end(), HasCommands)) {
    words->notes.emplace_back("No container has test commands, so this is a smoke test: services must start, and not "
                              "fail within --time-limit. --client runs a test of yours to its end.");
  }
  run.nodes.clear();
  for (ContainerNode& node : cluster->nodes) {
    run.nodes.push_back(node.name);
    run.containers[node.name] = {std::move(node.program), std::move(node.container)};
  }
  SetDefaultsOfContainers(words->given, &run);
  if (options->adapter.empty() != (run.workload == kUsualOfContainers)) {
    return absl::InvalidArgumentError(
        options->adapter.empty()
            ? Concat("The containers do not speak gyre's protocol: -w ", run.workload,
                     " also needs --adapter PROGRAM, which asks them.")
            : "--adapter asks for the clients of a workload: name it with -w, such as -w lin-kv.");
  }
  return AddAdapters(options->adapter, words, &run);
}

}  // namespace gyre
