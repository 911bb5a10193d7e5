#include "tools/resolve/provenance.h"

#include <filesystem>
#include <utility>

#include "sim/base/digest.h"
#include "sim/base/project.h"
#include "sim/nodes/program_words.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/start_crash.h"

namespace gyre {
namespace {

// Also covers what a search changes besides the faults, because episodes depend on that too.
std::string EpisodesDigestOf(const RunConfig& config) {
  DigestStream digest;
  for (const Fault& fault : config.faults) digest.Add(ToJson(fault).Dump());
  for (const std::string& name : NodeNames(config.nodes)) digest.Add(name);
  digest.Add(static_cast<uint64_t>(config.time_limit.ns()));
  digest.Add(uint64_t{config.concurrency});
  return digest.Get().Hex();
}

}  // namespace

Project ProjectOfRun(const RunConfig& config) {
  if (!config.project.empty()) return Project(config.project);
  if (const std::string directory = WorkingDirectoryOf(config); !directory.empty()) return Project::Around(directory);
  Project current = Project::Around(".");
  const std::string& file = config.provenance.compose.empty() ? config.program.bin : config.provenance.compose[0];
  // An interpreter may be anywhere, and then its script decides.
  const auto is_current = [&](const std::string& path) { return current.Contains(path); };
  if (is_current(file) || current.IsSystem(file) || std::ranges::any_of(config.program.args, is_current))
    return current;
  return Project::Around(std::filesystem::path(file).parent_path());
}

void FindProject(RunConfig* config) {
  const std::string root = ProjectOfRun(*config).root();
  config->project = CanBeProject(root) ? root : "";
}

std::string WorkingDirectoryOf(const RunConfig& config) {
  for (const NodeConfig& node : config.nodes) {
    if (node.workspace.has_value()) return node.workspace->directory;
  }
  return config.directory;
}

TestedFiles TestedFilesOf(const RunConfig& config) {
  const std::vector<std::string>& compose = config.provenance.compose;
  TestedFiles files = {compose.empty() ? "" : compose[0], compose};
  for (const Program* each : ProgramsOf(config)) {
    files.paths.push_back(each->bin);
    for (const std::string& arg : WordsOfProgram(*each)) {
      if (!Project(config.project).IsSystem(each->bin) || arg == each->bin || arg.find('/') == std::string::npos)
        continue;
      if (files.main.empty()) files.main = arg;
      files.paths.push_back(arg);
    }
    if (files.main.empty()) files.main = each->bin;
  }
  files.paths.insert(files.paths.end(), config.files.begin(), config.files.end());
  return files;
}

std::vector<std::string*> TypedTextsOf(RunConfig* config) {
  Provenance& typed = config->provenance;
  std::vector<std::string*> texts = {&typed.workload, &typed.properties, &typed.upgrade_from,
                                     &config->found_by.prepare};
  for (std::vector<std::string>* list : {&typed.clients, &typed.run_words, &config->found_by.words}) {
    for (std::string& text : *list) texts.push_back(&text);
  }
  return texts;
}

void CopyTypedCommands(const RunConfig& from, RunConfig* to) {
  const Provenance& typed = from.provenance;
  if (typed.workload.empty() == to->provenance.workload.empty()) to->provenance.workload = typed.workload;
  if (to->properties.has_value()) {
    to->properties = from.properties;
    to->provenance.properties = typed.properties;
  }
  if (typed.clients.size() == to->provenance.clients.size()) to->provenance.clients = typed.clients;
}

std::string WorkloadArgumentOf(const RunConfig& config) {
  return config.provenance.workload.empty() ? config.workload : config.provenance.workload;
}

std::string PropertiesArgumentOf(const RunConfig& config) { return config.provenance.properties; }

RunConfig WithoutNode(RunConfig config, const std::string& node) {
  const NodeConfig* const removed = FindNode(config.nodes, node);
  if (removed != nullptr && (removed->container || (removed->traits.listens && removed->program)))
    config.provenance.left_out.push_back(node);
  if (StartCrashOf(config).value_or(StartCrash()).node == node) config.start_crash.clear();
  for (NodeList* list : {&config.nodes, &config.old_nodes}) {
    std::erase_if(*list, [&](const NodeConfig& each) { return each.name == node; });
  }
  for (const Fault& fault : std::exchange(config.faults, {})) {
    if (std::optional<Fault> rest = WithoutNode(node, fault)) config.faults.push_back(*std::move(rest));
  }
  return config;
}

RunConfig WithInjectedFaults(RunConfig config, const SimulationResult& simulation) {
  if (!std::exchange(config.awaits_episodes, false)) return config;
  config.faults = simulation.faults;
  config.pace_changes = simulation.pace_changes;
  // No step reaches this far beyond the end of the run, so the replay is equal.
  const Duration after_end = simulation.end - simulation.main_start + Seconds(10);
  if (config.pace_changes.size() % 2 == 1) config.pace_changes.push_back(after_end);
  for (size_t i = 0; i < config.pace_changes.size(); i += 2) {
    config.time_limit = config.time_limit + (config.pace_changes[i + 1] - config.pace_changes[i]);
  }
  config.provenance.episodes_digest = EpisodesDigestOf(config);
  return config;
}

bool HasScheduledFaults(const RunConfig& config) {
  RunConfig fresh = config;
  ScheduleFaults(&fresh);
  if (!fresh.awaits_episodes) return config.faults == fresh.faults;
  return config.awaits_episodes || config.provenance.episodes_digest == EpisodesDigestOf(config);
}

}  // namespace gyre
