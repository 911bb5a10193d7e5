#include "tools/workflow/saved_test.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/base/scoped_fd.h"
#include "sim/host/host.h"
#include "sim/host/manifest.h"
#include "tools/base/test_file.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/provenance.h"
#include "tools/resolve/user_command.h"
#include "tools/run/certificate_date.h"
#include "tools/run/fault_schedule.h"
#include "tools/search/changes.h"
#include "tools/search/node_map.h"
#include "tools/store/seed_file.h"
#include "tools/workflow/named_tests.h"

namespace gyre {
namespace {

constexpr uint64_t kFreshSeeds = 1'000'000;  // beyond the seeds of most sweeps

absl::Status MissingDirectoryError(const std::string& directory) {
  return absl::NotFoundError(Concat("The test's directory ", EscapeForTerminal(directory), " does not exist."));
}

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

  absl::StatusOr<TestSpec> Find(const FoundBy& by) const {
    if (is_there_) return SpecOf(by);
    return MissingDirectoryError(by.directory);
  }

  // A damaged gyre.toml may have the test.
  bool Lacks(const std::string& test) const {
    return !is_there_ || !Exists(kTestFile) || (NamedTests("sweep").ok() && DefinitionOf(test).empty());
  }

  absl::StatusOr<ResolvedTest> Resolve(const RunConfig& saved) {
    FoundBy by = saved.found_by;
    for (std::string& word : by.words) word = saved.relocation.ToReal(word);
    const absl::StatusOr<TestSpec> spec = Find(by);
    if (!spec.ok()) return spec.status();
    for (const std::string& text : saved.input_variables) {
      if (const size_t equals = text.find('='); equals != std::string::npos)
        Set(text.substr(0, equals), text.substr(equals + 1));
    }
    for (const Program* program : ProgramsOf(saved)) {
      for (const auto& [name, value] : program->env) {
        // PATH decides which version of a program runs.
        if (name != "PATH" && std::ranges::count(spec->ValuesOf("env"), name) > 0) Set(name, value);
      }
    }
    return ResolvedTest::Of(*spec);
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

// Containers have their own way to be current (ConfigOfReplay).
void CopyPrograms(const RunConfig& from, RunConfig* to) {
  TakeServers(from, to);
  for (NodeConfig& node : to->nodes) {
    const NodeConfig* other = FindNode(from.nodes, node.name);
    if (other == nullptr || node.container.has_value() != other->container.has_value()) continue;
    if (!node.container.has_value()) node.program = other->program;
    node.test = other->test;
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

// Sets `follows_clock` if the test has the date "now".
absl::Status FollowTest(const Recorded& recorded, RunConfig* config, bool* follows_clock,
                        std::vector<std::string>* notes) {
  TestShell shell(config->found_by.directory);
  const std::string before = config->found_by.definition;
  const std::string now = IsDirectory(config->found_by.directory) ? DefinitionOf(config->found_by.test) : "";
  // A stored run is exact as long as its test is unchanged, and it outlives its test.
  if (!recorded.store.empty() && (now == before || now.empty() || before.empty())) return absl::OkStatus();
  if (ProgramsOf(*config).empty() && (now == before || before.empty())) return absl::OkStatus();
  const absl::StatusOr<ResolvedTest> test = shell.Resolve(*config);
  if (!test.ok()) return test.status();
  RunConfig current = test->config();
  for (NodeConfig& node : current.nodes) KeepNeededVariables(*config, &node);
  const size_t faults = config->faults.size();
  CopyPrograms(current, config);
  CopyTypedCommands(current, config);
  if (config->faults.size() < faults)
    notes->emplace_back("The replay omits the faults of a service that the test no longer has.");
  // The default of --init-timeout grows with the latency, which the seed may have drawn.
  if (test->spec().ValuesOf("init-timeout").empty())
    current.init_timeout = std::max(current.init_timeout, config->init_timeout);
  if (now != before && (!before.empty() || !recorded.record.is_edited))
    CopyOptions(OptionRole::kCheck, current, config);
  config->asked = current.asked;
  config->keeps_clients = current.keeps_clients;
  config->found_by.definition = now;
  *follows_clock = current.date.has_value() && current.date->seconds == DateOfNow().seconds;
  return CheckRun(*config);
}

void MoveDate(Date date, RunConfig* config, std::vector<std::string>* notes) {
  SetEarliestDate(date, config);
  notes->push_back(Concat("Files have changed since the recorded date, so the replay runs at ",
                          ShowOption({}, date).AsString(), ". --as-recorded keeps the date."));
}

// A renewed certificate is not valid at the recorded date. Whole weeks keep the weekday and the time of day. Edits
// within a day keep the date, so that a fix meets the date of its failure.
void MoveDatePastEdits(const RunRecord& record, RunConfig* config, std::vector<std::string>* notes) {
  constexpr int64_t kDaySeconds = int64_t{24} * 3600;
  constexpr int64_t kWeekSeconds = 7 * kDaySeconds;
  const int64_t now = DateOfNow().seconds;
  const int64_t date =
      config->nodes[0].workspace.value_or(UserCommand()).date.value_or(config->date.value_or(Date{now}).seconds);
  const auto is_edited_later = [&](const auto& file) {
    struct stat status = {};
    return stat(file.first.c_str(), &status) == 0 && status.st_mtime > date + kDaySeconds &&
           HashOfInput(file.first) != file.second;
  };
  if (now <= date + kDaySeconds || std::ranges::none_of(record.manifest, is_edited_later)) return;
  MoveDate({date + (now - date + kWeekSeconds - 1) / kWeekSeconds * kWeekSeconds}, config, notes);
}

// Only a renewal moves the date, so a test that sets a date to see a certificate expire keeps it.
void MoveDateToCertificates(const RunRecord& record, RunConfig* config, std::vector<std::string>* notes) {
  const auto is_renewed = [](const auto& file) {
    return IsCertificateName(file.first) && HashOfInput(file.first) != file.second;
  };
  if (!config->date.has_value() || config->machine.has_value() || std::ranges::none_of(record.manifest, is_renewed))
    return;
  const std::optional<Date> date = DateOfCertificates(config->project, *config->date);
  if (date.has_value()) MoveDate(*date, config, notes);
}

RunConfig UnshrunkRunOf(RunConfig config, uint64_t seed) {
  constexpr Duration kShortestRun = Seconds(20);  // that leaves room for faults
  config = WithSeed(std::move(config), seed);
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

absl::StatusOr<ResolvedTest> TestOfReplay(const RunConfig& replay, const StackOfReplay& stack, TestShell* shell) {
  if (!replay.pack.empty() || stack.is_recorded) return absl::NotFoundError("");
  absl::StatusOr<ResolvedTest> test = shell->Resolve(replay);
  if (!test.ok()) return test;
  std::vector<std::string> notes;  // the replay has printed them
  absl::StatusOr<RunConfig> config =
      stack.archives.empty() ? test->config() : ConfigOfReplay(test->config(), stack, &notes);
  if (!config.ok()) return config.status();
  config->seeds_per_start = replay.seeds_per_start;
  test->SetConfig(*std::move(config));
  return test;
}

}  // namespace

std::string CommandDirectoryOf(const RunConfig& config) {
  const std::string directory = config.found_by.directory.empty() ? TestDirectoryOf(config) : config.found_by.directory;
  return directory.empty() ? RealPathOf(".") : directory;
}

absl::StatusOr<Preparation> PreparationOf(const RunConfig& stored, const std::string& here) {
  const RunConfig config = WithSecrets(stored).value_or(stored);
  if (const std::string command = PrepareCommandOf(config); !command.empty())
    return Preparation{TestDirectoryOf(config), command};
  const FoundBy& by = config.found_by;
  if (by.test.empty() && !by.prepare.empty()) return Preparation{by.directory, by.prepare};
  const absl::StatusOr<TestSpec> spec = TestShell(by.directory).Find(by);
  if (!spec.ok() && !by.test.empty()) return spec.status();
  if (spec.ok() && (!by.test.empty() || !PrepareCommandOf(*spec).empty()))
    return Preparation{by.directory, PrepareCommandOf(*spec)};
  const TestShell shell(here);
  if (const auto tests = NamedTests("sweep"); !tests.ok() && Exists(kTestFile)) return tests.status();
  return Preparation{here, PrepareCommandOf(SpecOf({.test = kDefaultTest}).value_or(TestSpec()))};
}

absl::Status RunPreparation(const Preparation& preparation) {
  if (preparation.command.empty()) return absl::OkStatus();
  if (!IsDirectory(preparation.directory)) return MissingDirectoryError(preparation.directory);
  const TestShell shell(preparation.directory);
  return RunPrepareCommand(preparation.command);
}

absl::Status PrepareSeedFiles(const std::vector<std::string>& paths) {
  std::set<Preparation> done;
  for (const std::string& path : paths) {
    const absl::StatusOr<SeedFile> seed = ReadSeedFile(path);
    if (!seed.ok()) continue;
    const absl::StatusOr<Preparation> preparation = PreparationOf(seed->record.config, ".");
    if (!preparation.ok()) return preparation.status();
    if (!done.insert(*preparation).second) continue;
    if (absl::Status status = RunPreparation(*preparation); !status.ok()) return status;
  }
  return absl::OkStatus();
}

bool ForgetMissingTest(RunConfig* config) {
  FoundBy& by = config->found_by;
  const TestShell shell(by.directory);
  if (by.test.empty() || !shell.Lacks(by.test)) return false;
  by.test = by.definition = "";
  by.words.clear();
  return true;
}

absl::StatusOr<RunConfig> CurrentRunOf(const Recorded& recorded, const StackOfReplay& stack, bool keeps_programs,
                                       std::vector<std::string>* notes) {
  absl::StatusOr<RunConfig> config = ConfigOfReplay(recorded.record.config, stack, notes);
  if (!config.ok() || stack.is_recorded) return config;
  bool follows_clock = WasTyped(*config, "now") || (config->machine.has_value() && !config->machine->keeps_date);
  if (!keeps_programs && notes->empty() && config->pack.empty() && !config->found_by.test.empty()) {
    const absl::Status status = FollowTest(recorded, &*config, &follows_clock, notes);
    if (!status.ok()) return status;
  }
  if (!config->pack.empty()) return config;
  (follows_clock ? MoveDatePastEdits : MoveDateToCertificates)(recorded.record, &*config, notes);
  return config;
}

absl::StatusOr<OldVersion> VersionInCheckout(const std::string& checkout, const ResolvedTest& test) {
  const RunConfig& config = test.config();
  const Relocation move = MoveToCheckout(checkout);
  const std::string directory = move.ToReal(RealPathOf("."));
  const TestShell shell(directory);
  if (!IsDirectory(directory))
    return absl::NotFoundError(Concat("--against: ", ShellWord(directory), " does not exist."));
  FoundBy by = config.found_by;
  for (std::string& word : by.words) word = move.ToReal(word);
  const absl::StatusOr<TestSpec> spec = DefinitionOf(by.test).empty() ? WithMovedPaths(test.spec(), move) : SpecOf(by);
  const absl::StatusOr<ResolvedTest> servers = spec.ok() ? ResolvedTest::Of(WithOnlyServers(*spec)) : spec.status();
  if (const absl::Status& status = servers.status(); !status.ok())
    return absl::Status(status.code(), Concat("--against ", ShellWord(checkout), ": ", status.message()));
  const OldVersion old = OldVersion::OfCheckout(servers->config());
  RunConfig run = old.In(config);
  run.project = config.project;
  if (ConfigToJson(run) != ConfigToJson(config)) return old;
  return absl::InvalidArgumentError(Concat("--against: the servers use no file of ", ShellWord(checkout),
                                           ". Give another checkout, or the old program."));
}

std::vector<RunConfig> RunsOfTest(const RunConfig& replay, const StackOfReplay& stack, uint64_t count) {
  TestShell shell(replay.found_by.directory);
  const absl::StatusOr<ResolvedTest> test = TestOfReplay(replay, stack, &shell);
  const bool can_vary = test.ok() && test->CheckRanges().ok();
  std::vector<RunConfig> runs;
  for (uint64_t i = 0; i <= count; ++i) {
    // All files of a test get the same fresh seeds. Each is in another block, so none shares its start.
    const uint64_t seed =
        i == 0 ? replay.found_by.seed.value_or(replay.seed) : kFreshSeeds + i * replay.seeds_per_start;
    const bool is_varied = i > 0 || replay.is_varied;
    const bool is_of_test = is_varied ? can_vary : test.ok();
    RunConfig& run = runs.emplace_back(is_of_test ? test->At({seed, is_varied}) : UnshrunkRunOf(replay, seed));
    // The shrinker may have removed servers that these runs need.
    RunConfig source = replay;
    for (const NodeConfig& node : run.nodes) {
      if (FindNode(source.nodes, node.name) == nullptr) source.nodes.push_back(node);
    }
    CopyPrograms(source, &run);
    run.relocation = replay.relocation;
    run.date = replay.date;
    if (i == 0 && seed == replay.seed) run.start_seed = replay.start_seed;
    run.found_by = replay.found_by;
    run.found_by.seed.reset();
    if (i > 0) run.found_by.first_seed = kFreshSeeds + 1;
  }
  return runs;
}

}  // namespace gyre
