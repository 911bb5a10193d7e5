#include "tools/run/config.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "checkers/transactions/consistency_models.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/faults/disk_faults.h"
#include "sim/net/partition.h"
#include "tools/base/decimal.h"
#include "tools/run/containers.h"
#include "tools/run/serve.h"
#include "tools/run/standard_faults.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

struct Distribution {
  const char* name;
  LatencyDistribution value;
};
constexpr Distribution kDistributions[] = {{"constant", LatencyDistribution::kConstant},
                                           {"exponential", LatencyDistribution::kExponential},
                                           {"uniform", LatencyDistribution::kUniform}};

template <typename Rows>
std::vector<std::string> NamesOf(const Rows& rows) {
  std::vector<std::string> names;
  for (const auto& row : rows) names.emplace_back(row.name);
  return names;
}

// Makes the container idle, and its program the test that runs in it.
void RunProgramAsTest(NodeSpec* node) {
  std::vector<std::string>& words = node->container->own_test.words;
  words = std::exchange(node->program.args, {});
  words.insert(words.begin(), std::exchange(node->program.bin, ""));
  node->container->health = {};
}

}  // namespace

RunConfig::RunConfig() = default;

OptionsOfWorkloads::OptionsOfWorkloads() {
  size_t i = 0;
  for (const OwnOption* option : OwnOptions()) {
    std::string& value = values_.at(i++);
    value = option->otherwise;
    DescribeOption(&value, {.name = option->name,
                            .takes = option->takes,
                            .help = option->help,
                            .page = HelpPage::kWorkloads,
                            .choices = option->choices});
  }
}

std::map<std::string, std::string> OptionsOfWorkloads::ByName() const {
  std::map<std::string, std::string> values;
  size_t i = 0;
  for (const OwnOption* option : OwnOptions()) values[option->name] = values_.at(i++);
  return values;
}

absl::Status ReadOption(const OptionSpec&, const Texts& texts, Environment* value) {
  value->clear();
  for (const std::string& text : texts) {
    const size_t equals = text.find('=');
    if (equals == std::string::npos) return absl::InvalidArgumentError(Concat("'", text, "' is not NAME=VALUE"));
    value->emplace_back(text.substr(0, equals), text.substr(equals + 1));
  }
  return absl::OkStatus();
}

Json ShowOption(const OptionSpec&, const Environment& value) {
  Json::Array array;
  for (const auto& [name, text] : value) array.emplace_back(Concat(name, "=", text));
  return array;
}

absl::Status ReadOption(const OptionSpec&, const Texts& texts, LatencyDistribution* value) {
  for (const Distribution& each : kDistributions) {
    if (texts.back() != each.name) continue;
    *value = each.value;
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      Concat("'", texts.back(), "' is not one of ", absl::StrJoin(NamesOf(kDistributions), ", ")));
}

Json ShowOption(const OptionSpec&, LatencyDistribution value) {
  for (const Distribution& each : kDistributions) {
    if (value == each.value) return Json(each.name);
  }
  CHECK(false);
}

absl::Status CheckSourcePattern(const std::string& text) {
  if (!text.empty() && text != "+" && text != "-") return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("'", text, "' needs a part of a path, such as src/ or +vendor/raft"));
}

absl::Status CheckAvailabilityText(const std::string& text) {
  if (text.empty() || text == "total") return absl::OkStatus();
  const absl::StatusOr<Ratio> fraction = ParseDecimal(text);
  if (fraction.ok() && fraction->num <= fraction->den) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("'", text, "' is neither total nor a fraction from 0 to 1"));
}

std::vector<std::string> ConsistencyModelChoices() {
  return {ConsistencyModelNames().begin(), ConsistencyModelNames().end()};
}
std::vector<std::string> DiskFaultChoices() { return NamesOf(DiskFaultKinds()); }
std::vector<std::string> NemesisChoices() {
  std::vector<std::string> names = NamesOf(Nemeses());
  names.insert(names.begin(), {kNoFaults, kStandardFaults});
  return names;
}

std::vector<std::string> PartitionKindChoices() { return NamesOf(PartitionKinds()); }

static ProjectView ViewOf(const RunConfig& config, const NodeConfig& node) {
  // With --against, only the servers run in the old checkout.
  if (node.workspace.has_value())
    return {Project(config.project).Contains(node.workspace->directory) ? config.project : ""};
  ProjectView view = {config.project, config.directory};
  for (const NodeConfig& other : config.nodes) {
    if (other.workspace.has_value() && other.workspace->directory == view.directory)
      view.hidden = other.workspace->hidden;
  }
  return view;
}

static void ShowRecordedPaths(const Relocation& relocation, NodeSpec* spec) {
  spec->program.bin = relocation.ToShown(spec->program.bin);
  for (std::string& word : spec->program.interpreter) word = relocation.ToShown(word);
  for (std::string* path : {&spec->project.root, &spec->project.directory}) *path = relocation.ToShown(*path);
  for (std::string& path : spec->project.hidden) path = relocation.ToShown(path);
  if (!spec->command.has_value()) return;
  spec->command->directory = relocation.ToShown(spec->command->directory);
  for (std::string& path : spec->command->hidden) path = relocation.ToShown(path);
}

std::vector<NodeSpec> NodesOf(const RunConfig& config) {
  std::vector<NodeSpec> specs;
  for (const NodeConfig& node : config.nodes) {
    specs.push_back({node.name, node.traits.is_client ? NodeRole::kClient : NodeRole::kServer, ProgramOf(config, node),
                     config.limits, node.container, node.workspace});
    NodeSpec& spec = specs.back();
    spec.is_unprivileged = node.traits.listens && config.serve_as == "user";
    if (node.traits.stops_at_time_limit) spec.command->time_limit = config.time_limit;
    if (node.traits.listens) spec.program = ServedProgramOf(config, node);
    if (!spec.container.has_value()) {
      spec.files = config.files;
      spec.project = ViewOf(config, node);
      ShowRecordedPaths(config.relocation, &spec);
      continue;
    }
    spec.container->own_test = node.test;
    if (node.traits.program_is_test) RunProgramAsTest(&spec);
  }
  return specs;
}

std::optional<int64_t> DefaultOf(const RunConfig& config, std::string_view kind) {
  const auto found = std::find_if(config.overrides.rbegin(), config.overrides.rend(),
                                  [&](const Decision& each) { return each.kind == kind && each.key == "*"; });
  return found == config.overrides.rend() ? std::nullopt : std::optional(found->value);
}

std::string TestDirectoryOf(const RunConfig& config) {
  const NodeConfig* test = FindNode(config.nodes, &NodeTraits::runs_test);
  return test != nullptr && test->workspace.has_value() ? test->workspace->directory : "";
}

std::string SourceDirectoryOf(const RunConfig& config) {
  for (const std::string& directory : {TestDirectoryOf(config), config.found_by.directory}) {
    if (!directory.empty()) return directory;
  }
  return ".";
}

std::vector<std::string> AskedNodes(const RunConfig& config) {
  if (const NodeConfig* test = FindNode(config.nodes, &NodeTraits::runs_test)) return {test->name};
  std::vector<std::string> asked;
  const bool asks_tests = config.workload == kCommandsWorkload;
  const bool has_program = HasNode(config, &NodeTraits::defines_operations);
  for (const NodeConfig& node : config.nodes) {
    if (has_program) {
      const bool is_named = std::ranges::count(config.asked, node.name) > 0 && !node.traits.is_client;
      if (config.asked.empty() ? IsTested(config, node) : is_named) asked.push_back(node.name);
      continue;
    }
    const bool has_tests = node.container.has_value() && !node.container->test_commands.empty();
    if (asks_tests ? has_tests : !node.container.has_value() && !node.traits.is_client) asked.push_back(node.name);
  }
  return asked.empty() ? ServerNames(config.nodes) : asked;
}

}  // namespace gyre
