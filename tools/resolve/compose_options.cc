#include "tools/resolve/compose_options.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <string>
#include <system_error>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/containers/compose/compose.h"
#include "tools/containers/compose/setup_signal.h"
#include "tools/containers/images/image_store.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/serve_options.h"
#include "tools/resolve/stack.h"
#include "tools/run/containers.h"

namespace gyre {
namespace {

// The timeout if nothing suggests that setup-complete will be reported. It is short because every run waits for it.
constexpr Duration kShortSetup = Seconds(10);

bool IsGiven(const std::vector<std::string>& given, std::string_view name) {
  return std::find(given.begin(), given.end(), name) != given.end();
}

// The containers that an adapter serves: the ones that it names, or by default all containers under test.
std::vector<std::string> ServicesOf(const RunConfig& run, std::string* adapter) {
  const size_t equals = adapter->find('=');
  std::vector<std::string> names = absl::StrSplit(adapter->substr(0, equals), ',');
  const auto is_container = [&](const std::string& name) { return IsContainer(run.nodes, name); };
  if (equals != std::string::npos && std::all_of(names.begin(), names.end(), is_container)) {
    adapter->erase(0, equals + 1);
    return names;
  }
  names.clear();
  for (const NodeConfig& node : run.nodes) {
    if (IsTested(run, node)) names.push_back(node.name);
  }
  return names;
}

// Adds an adapter node for each container that receives requests.
absl::Status AddAdapters(const RunOptions& options, OtherWords* words, RunConfig* run) {
  for (std::string adapter : options.adapter) {
    const std::vector<std::string> services = ServicesOf(*run, &adapter);
    for (const std::string& service : services) {
      const std::string node = service + kAdapterEnding;
      absl::StatusOr<NodeCommand> command =
          ParseNodeCommand("--adapter", Concat(node, "=", adapter), LocalFiles::kProgram, options.files);
      if (!command.ok()) return command.status();
      command->variables.insert(command->variables.begin(), options.env.begin(), options.env.end());
      command->variables.push_back("GYRE_SERVICE=" + service);
      command->variables.push_back("GYRE_SERVICES=" + absl::StrJoin(services, ","));
      absl::StatusOr<Environment> environment = NodeEnvironment(command->variables);
      if (!environment.ok()) return environment.status();
      Program program = command->ToProgram(*std::move(environment));
      if (absl::Status status = FindProgram("--adapter", &program, &words->notes); !status.ok()) return status;
      ExtendSearchPath(*run, &program);
      if (const NodeConfig* other = FindNode(run->nodes, node); other != nullptr && !other->container.has_value()) {
        return absl::InvalidArgumentError(Concat("--adapter: ", service, " is given two programs."));
      }
      AddNode({.name = node, .traits = node_kind::kAdapter, .program = std::move(program)}, &run->nodes);
    }
  }
  return absl::OkStatus();
}

bool HasCommands(const ContainerNode& node) { return !node.container.test_commands.empty(); }

// A service with a name such as "tests" or "api-e2e", on which no other service depends.
bool LooksLikeTest(const ContainerNode& node, const std::vector<ContainerNode>& all) {
  constexpr std::string_view kWords[] = {"acceptance", "cypress", "e2e",  "integration", "playwright",
                                         "pytest",     "sut",     "test", "tester",      "tests"};
  const std::vector<std::string> words = absl::StrSplit(node.name, absl::ByAnyChar("-_"));
  const auto depends_on_it = [&](const ContainerNode& other) {
    const std::vector<Dependency>& after = other.container.after;
    return std::any_of(after.begin(), after.end(), [&](const Dependency& each) { return each.node == node.name; });
  };
  return std::find_first_of(words.begin(), words.end(), std::begin(kWords), std::end(kWords)) != words.end() &&
         std::none_of(all.begin(), all.end(), depends_on_it);
}

Duration TimeForSetup(const std::vector<ContainerNode>& nodes) {
  if (compose::CanSignalSetup(nodes)) return kTimeToStart;
  return std::any_of(nodes.begin(), nodes.end(), HasCommands) ? kShortSetup : Duration();
}

std::string WholePath(const std::string& file) {
  std::error_code error;
  const std::filesystem::path whole = std::filesystem::absolute(file, error);
  return error ? file : whole.lexically_normal().string();
}

}  // namespace

void SetDefaultsOfContainers(const std::vector<std::string>& given, RunConfig* run) {
  if (!IsGiven(given, "workload")) run->workload = kCommandsWorkload;
  if (!IsGiven(given, "max-files")) run->limits.file_bytes = kLargeFileBytes;
}

absl::Status ResolveCompose(OtherWords* words, RunOptions* options) {
  CHECK(!options->compose.empty());
  RunConfig& run = options->config;
  for (const char* name : {"bin", "node", "node-count", "nodes", "nodes-file"}) {
    if (!IsGiven(words->given, name)) continue;
    return absl::InvalidArgumentError(Concat(
        "--", name, " and --compose cannot be combined: the compose file defines the nodes and their programs."));
  }
  const bool has_program = !run.provenance.workload.empty();
  const bool has_clients = has_program || !options->adapter.empty() || !options->client.empty();
  if (!options->env.empty() && !has_clients) {
    return absl::InvalidArgumentError(
        "--env applies to --client and --adapter. Services get their environment "
        "variables from the compose file.");
  }
  if (words->has_program_arguments) {
    return absl::InvalidArgumentError(
        "Arguments after -- apply only to --bin. Set a service's arguments in the compose file.");
  }
  const UserNamespace ids = EnterUserNamespace();
  if (!ids.advice.empty()) words->notes.push_back(ids.advice);
  const Console console;
  ImageStore store(ImageStore::UsualDirectory(), console);
  for (const std::string& archive : options->images) {
    const auto added = store.Add(archive);
    if (!added.ok()) return added.status();
    run.provenance.archives.push_back(WholePath(archive));
  }
  absl::StatusOr<ComposeCluster> cluster =
      ReadCompose(options->compose, [&](const std::string& reference) { return store.Find(reference); });
  if (!cluster.ok()) return cluster.status();
  words->notes.insert(words->notes.end(), cluster->notes.begin(), cluster->notes.end());
  for (const std::string& file : options->compose) run.provenance.compose.push_back(WholePath(file));
  run.provenance.usual_setup_timeout = TimeForSetup(cluster->nodes);
  if (!IsGiven(words->given, "setup-timeout")) run.setup_timeout = run.provenance.usual_setup_timeout;
  if (!has_clients && std::none_of(cluster->nodes.begin(), cluster->nodes.end(), HasCommands)) {
    words->notes.emplace_back(
        "No container has test commands, so this is a smoke test: services must start and must "
        "not fail within --time-limit. To run your own test, use --client.");
    for (const ContainerNode& node : cluster->nodes) {
      if (!LooksLikeTest(node, cluster->nodes)) continue;
      words->notes.push_back(Concat("If the service ", node.name, " is your test, add --client ", node.name,
                                    ". Otherwise it counts as a server, and faults affect it."));
    }
  }
  run.nodes.clear();
  SetStack(*cluster, &run);
  SetDefaultsOfContainers(words->given, &run);
  if (has_program) {
    if (options->adapter.empty()) return absl::OkStatus();
    return absl::InvalidArgumentError("A workload program connects to the services itself. Remove --adapter.");
  }
  if (options->adapter.empty() != (run.workload == kCommandsWorkload)) {
    return absl::InvalidArgumentError(
        options->adapter.empty()
            ? Concat("The containers do not speak gyre's protocol: -w ", run.workload,
                     " also needs --adapter PROGRAM, which forwards requests to them.")
            : "--adapter forwards a workload's requests: choose the workload with -w, such as -w lin-kv.");
  }
  return AddAdapters(*options, words, &run);
}

}  // namespace gyre
