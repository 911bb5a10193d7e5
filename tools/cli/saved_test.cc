#include "tools/cli/saved_test.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/scoped_fd.h"
#include "tools/cli/named_tests.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/user_command.h"
#include "tools/run/fault_schedule.h"
#include "tools/search/changes.h"
#include "tools/search/node_map.h"
#include "tools/search/sweep/sweep_options.h"
#include "tools/search/sweep/varied_runs.h"
#include "tools/store/seed_file.h"

namespace gyre {
namespace {

constexpr uint64_t kFreshSeeds = 1'000'000;  // beyond the seeds of most sweeps

// While it lives, this process is like the shell in which the test was typed.
class TestShell {
 public:
  explicit TestShell(const std::string& directory) : is_there_(chdir(directory.c_str()) == 0) {}
  ~TestShell() {
    (void)!fchdir(outside_.get());
    for (const auto& [name, value] : before_) value ? setenv(name.c_str(), value->c_str(), 1) : unsetenv(name.c_str());
  }
  TestShell(const TestShell&) = delete;
  TestShell& operator=(const TestShell&) = delete;

  absl::StatusOr<CommandLine<SweepOptions>> Parse(const FoundBy& by) const {
    if (!is_there_)
      return absl::NotFoundError(Concat("The test's directory ", EscapeForTerminal(by.directory), " does not exist."));
    Words words = by.words;
    if (!by.test.empty()) words.insert(words.begin(), by.test);
    absl::StatusOr<CommandLine<SweepOptions>> line = ParseCommandLine<SweepOptions>("sweep", words);
    if (!line.ok() || by.test.empty()) return line;
    const absl::StatusOr<Words> whole = WordsOfNamedTest("sweep", *line, &line->notes);
    if (!whole.ok()) {
      return absl::FailedPreconditionError(
          Concat(whole.status().message(), " The seed file names that test in \"found-by\"."));
    }
    return ParseCommandLine<SweepOptions>("sweep", by.without_faults ? WithoutFaultOptions(*whole) : *whole);
  }

  absl::StatusOr<CommandLine<SweepOptions>> Resolve(const RunConfig& saved) {
    absl::StatusOr<CommandLine<SweepOptions>> line = Parse(saved.found_by);
    if (!line.ok()) return line;
    for (const std::string& text : saved.input_variables) {
      if (const size_t equals = text.find('='); equals != std::string::npos)
        Set(text.substr(0, equals), text.substr(equals + 1));
    }
    for (const Program* program : ProgramsOf(saved)) {
      for (const auto& [name, value] : program->env) {
        if (std::ranges::count(line->options.run.env, name) > 0) Set(name, value);
      }
    }
    const absl::Status status = ResolveRun(&*line, &line->options.run, line->options.place.store);
    return status.ok() ? line : status;
  }

 private:
  void Set(const std::string& name, const std::string& value) {
    const char* const old = std::getenv(name.c_str());
    before_.try_emplace(name, old == nullptr ? std::nullopt : std::optional<std::string>(old));
    setenv(name.c_str(), value.c_str(), 1);
  }

  const ScopedFd outside_{open(".", O_PATH | O_CLOEXEC)};
  const bool is_there_;
  std::map<std::string, std::optional<std::string>> before_;
};

// The directory and the command.
absl::StatusOr<std::pair<std::string, std::string>> PreparationOf(const RunConfig& config) {
  if (const std::string command = PrepareCommandOf(config); !command.empty())
    return std::pair(TestDirectoryOf(config), command);
  const FoundBy& by = config.found_by;
  const absl::StatusOr<CommandLine<SweepOptions>> line = TestShell(by.directory).Parse(by);
  if (!line.ok() && !by.test.empty()) return line.status();
  if (line.ok() && (!by.test.empty() || !line->options.build.prepare.empty()))
    return std::pair(by.directory, line->options.build.prepare);
  const absl::StatusOr<std::string> command = PrepareCommandOfDefaultTest();
  if (!command.ok()) return command.status();
  return std::pair(std::string("."), *command);
}

// Containers have their own way to be current (ConfigOfReplay).
void CopyPrograms(const RunConfig& from, RunConfig* to) {
  to->program = from.program;
  to->files = from.files;
  for (NodeConfig& node : to->nodes) {
    const NodeConfig* other = FindNode(from.nodes, node.name);
    if (other != nullptr && !node.container.has_value() && !other->container.has_value()) node.program = other->program;
  }
  for (const Secret& secret : from.secrets) {
    if (std::ranges::count(to->secrets, secret.name, &Secret::name) == 0) to->secrets.push_back(secret);
  }
}

// A variable that the failure needs replaces this shell's value, but not a value of gyre.toml.
void KeepNeededVariables(const RunConfig& saved, NodeConfig* node) {
  const NodeConfig* before = FindNode(saved.nodes, node->name);
  if (before == nullptr || !node->workspace.has_value() || !node->program.has_value()) return;
  std::map<std::string, std::string> variables(node->program->env.begin(), node->program->env.end());
  for (const auto& variable : ProgramOf(saved, *before).env) {
    const std::string& name = variable.first;
    const bool was_of_test = std::ranges::count(saved.program.env, variable) > 0;
    if (!was_of_test && (!variables.contains(name) || variables[name] == CallersVariable(name.c_str())))
      variables[name] = variable.second;
  }
  node->program->env.assign(variables.begin(), variables.end());
}

RunConfig UnshrunkRunOf(RunConfig config, uint64_t seed) {
  constexpr Duration kShortestRun = Seconds(20);  // that leaves room for faults
  config.seed = seed;
  const bool is_shortened = IsReduced(config);
  config.overrides.clear();
  config.script.reset();
  if (HasFaultsByHand(config)) return config;
  const Duration limit = config.found_by.time_limit;
  config.time_limit =
      limit > Duration() ? limit : std::max(LoadTimeOf(config), is_shortened ? kShortestRun : Duration());
  config.pace_changes.clear();
  ScheduleFaults(&config);
  return config;
}

absl::StatusOr<VariedRuns> ResolveRuns(const RunConfig& replay, const StackOfReplay& stack, TestShell* shell) {
  if (!replay.pack.empty() || stack.is_recorded) return absl::NotFoundError("");
  absl::StatusOr<CommandLine<SweepOptions>> line = shell->Resolve(replay);
  if (!line.ok()) return line.status();
  RunConfig& config = line->options.run.config;
  absl::StatusOr<RunConfig> current = stack.archives.empty() ? config : ConfigOfReplay(config, stack, &line->notes);
  if (!current.ok()) return current.status();
  config = *std::move(current);
  config.seeds_per_start = replay.seeds_per_start;
  if (!replay.is_varied) {
    line->options.variation = {};
    line->options.variation.fixed = true;
  }
  return VariedRuns::Of("sweep", *line);
}

}  // namespace

absl::Status PrepareSeedFiles(const std::vector<std::string>& paths) {
  std::set<std::pair<std::string, std::string>> done;
  for (const std::string& path : paths) {
    const absl::StatusOr<SeedFile> seed = ReadSeedFile(path);
    if (!seed.ok()) continue;
    const auto preparation = PreparationOf(WithSecrets(seed->record.config).value_or(seed->record.config));
    if (!preparation.ok()) return preparation.status();
    if (!done.insert(*preparation).second) continue;
    const TestShell shell(preparation->first);
    if (absl::Status status = RunPrepareCommand(preparation->second); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::StatusOr<RunConfig> WithCurrentTest(RunConfig config) {
  if (config.found_by.test.empty() || ProgramsOf(config).empty()) return config;
  absl::StatusOr<CommandLine<SweepOptions>> line = TestShell(config.found_by.directory).Resolve(config);
  if (!line.ok()) return line.status();
  RunConfig& current = line->options.run.config;
  for (NodeConfig& node : current.nodes) KeepNeededVariables(config, &node);
  CopyPrograms(current, &config);
  if (absl::Status status = CheckRun(config); !status.ok()) return status;
  return config;
}

std::vector<RunConfig> RunsOfTest(const RunConfig& replay, const StackOfReplay& stack, uint64_t count) {
  TestShell shell(replay.found_by.directory);
  const absl::StatusOr<VariedRuns> varied = ResolveRuns(replay, stack, &shell);
  std::vector<RunConfig> runs;
  for (uint64_t i = 0; i <= count; ++i) {
    // All files of a test get the same fresh seeds. Each is in another block, so none shares its start.
    const uint64_t seed =
        i == 0 ? replay.found_by.seed.value_or(replay.seed) : kFreshSeeds + i * replay.seeds_per_start;
    RunConfig& run = runs.emplace_back(varied.ok() ? varied->At(seed) : UnshrunkRunOf(replay, seed));
    CopyPrograms(replay, &run);
    run.relocation = replay.relocation;
    run.date = replay.date;
    run.found_by = replay.found_by;
    run.found_by.seed.reset();
    if (i > 0) run.found_by.first_seed = kFreshSeeds + 1;
  }
  return runs;
}

}  // namespace gyre
