// RunConfig: everything that decides a run. Each of its options is declared once, here or in option_groups.h: that
// makes it an option of `gyre test` and `gyre sweep`, and a member of `config` in run.json. Plain values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/clients/script.h"
#include "sim/faults/fault_plan.h"
#include "sim/host/tracee/machine_properties.h"
#include "sim/host/tracee/relocation.h"
#include "sim/loop/simulation_config.h"
#include "sim/net/decisions.h"
#include "sim/nodes/node_spec.h"
#include "tools/base/option.h"
#include "tools/run/date.h"
#include "tools/run/node_config.h"
#include "tools/run/option_groups.h"
#include "tools/run/secrets.h"
#include "tools/run/seed_range.h"

namespace gyre {

inline constexpr uint64_t kMostNodes = 100'000;
inline constexpr char kLateSchedule[] = "late";  // the thread schedules of pauses
inline constexpr char kBriefSchedule[] = "brief";
inline constexpr char kEpisodes[] = "episodes";  // the values of --nemesis-schedule
inline constexpr char kBursts[] = "bursts";
inline constexpr char kTimetable[] = "timetable";
inline constexpr char kWalk[] = "walk";
inline constexpr uint32_t kClientsOfSurge = 64;  // the default, with the steady ones
inline constexpr Duration kUsualInitTimeout = Seconds(10);
inline constexpr Duration kUsualLate = Milliseconds(250);
inline constexpr char kVirtualCpu[] = "virtual";
inline constexpr char kPropertiesHelp[] = "Program that checks the run's events";
inline constexpr char kCpuHelp[] = "CPU model that programs see: virtual or native";

// Where a RunConfig came from, and how searches have changed it since. It does not affect the run. It reveals the kind
// of run, so only tools/resolve and the code for run.json may name it. tests/hygiene/tidy checks that.
struct Provenance {
  std::vector<std::string> compose;             // absolute paths of the compose files
  std::vector<std::string> archives;            // of --images: absolute paths
  std::optional<Duration> usual_setup_timeout;  // of containers that were read from their file

  // As they were typed.
  std::vector<std::string> clients;    // after each --client
  std::string workload;                // after -w, if it is a program
  std::string properties;              // after --properties
  std::vector<std::string> run_words;  // after `gyre run`, without the seed
  std::string upgrade_from;
  std::string faults_file;

  std::vector<std::string> left_out;  // services that the shrinker removed; a replay does not add them again
  std::string episodes_digest;        // of the faults that episodes chose; shows whether a search has changed them
};

// The test that found a run. It does not affect the run. A replay takes fresh seeds from it
// (tools/workflow/saved_test.h).
struct FoundBy {
  std::string test = {};                // in gyre.toml; empty: `words` have everything
  std::vector<std::string> words = {};  // the typed options that decide a run, without the seed
  std::string directory = {};           // in which they were typed; empty: unknown, or `gyre run`
  std::string definition = {};          // a checksum of the test's options in gyre.toml; empty: unknown
  std::string prepare = {};             // the command of that option, for a commit that lacks the test
  std::optional<uint64_t> first_seed = {};  // of the search
  bool without_faults = false;              // the first run of a bare `gyre sweep`
  std::string command = {};  // a checksum of the options that the test gave this seed (tools/resolve/run_options.h)
  // MakeRecord sets these two, before a search changes the run.
  std::optional<uint64_t> seed = {};
  Duration time_limit = {};
};

struct DelayTape;

// Settings that only the candidates of the shrinker have.
struct CandidateSettings {
  std::shared_ptr<const DelayTape> tape;  // decides all messages from the main phase on; nullptr: the seed does
  uint64_t max_events = UINT64_MAX;
  bool skips_recovery_check = false;
};

struct RecordedImage {
  std::string digest;
  std::string description;  // as in Image
};

// The program of --properties. It runs only outside the simulation, so it does not affect the digest.
struct PropertiesProgram {
  Program program;  // `env` has only the variables that it gets in addition to gyre's own
  std::string directory;
};

// A run, whole: after parsing nothing is looked up elsewhere. A member that is not an option needs a row in
// config_fields.cc, or a comment with the words "not stored". tests/hygiene/tidy checks that.
struct RunConfig {
  RunConfig();  // the initializers below

  // What these are on the command line is in run_options.h.
  uint64_t seed = Option(&seed, 0, {.name = "seed", .typed = false});
  bool is_varied = false;  // as in Seed; the options below have the values that were drawn
  NodeList nodes =
      Option(&nodes, ServersNamed({"n1", "n2", "n3", "n4", "n5"}), {.name = "nodes", .typed = false, .is_safe = true});
  uint32_t concurrency = Option(&concurrency, 5, {.name = "concurrency", .min = 1, .typed = false});
  uint32_t steady_clients = Option(&steady_clients, 0, {.name = "steady-clients", .typed = false});  // 0: all

  std::string workload = Option(&workload, "lin-kv",
                                {.name = "workload",
                                 .takes = "NAME",
                                 .help = "Your program, or a built-in workload (default: lin-kv; commands with "
                                         "--compose)",
                                 .letter = 'w',
                                 .is_safe = true});
  ProgramOptions program;          // of each node that has none of its own
  std::vector<std::string> asked;  // the nodes that a workload program names for its clients; empty: all
  bool keeps_clients = false;      // the workload program's clients live through unknown outcomes
  bool has_trials = false;         // its checker is `serial`, whose trials inject the faults
  std::vector<std::string> files;  // absolute paths; each node that is not a container gets a copy
  std::string directory;           // of `--files .`: those nodes start there; empty: in an empty directory
  std::string project;             // the root of the user's checkout (sim/base/project.h); empty: the run has none
  NodeList old_nodes;              // the versions that nodes run until an upgrade (tools/run/upgrade.h)
  std::optional<PropertiesProgram> properties;
  // For containers that nodes create, by name. Other names are looked up during the run.
  std::map<std::string, RecordedImage> images;
  // The files and shell variables that the nodes were read from, except secrets: "MODE=bad", or "MODE" if unset.
  std::vector<std::string> input_files;
  std::vector<std::string> input_variables;
  Provenance provenance;
  FoundBy found_by;
  std::vector<Secret> secrets;
  // The path mapping of a moved run. Arguments and environment variables keep their recorded paths. All other
  // paths in this struct are real.
  Relocation relocation;
  std::string pack;  // the directory of an unpacked pack, whose files replace this machine's (pack_root.h); or empty

  std::optional<Date> date = Option(&date, {}, {.name = "date",
                                                .takes = "DATE",
                                                .help = "UTC start date, or now (default: 2030-01-01)",
                                                .page = HelpPage::kLimits,
                                                .is_safe = true,
                                                .role = OptionRole::kCheck});
  std::string serve_as = Option(&serve_as, "root", {.name = "serve-as",
                                                    .takes = "NAME",
                                                    .help = "root or user (default: user if a server rejects root)",
                                                    .choices = "root user"});
  std::string parity = Option(&parity, "", {.name = "parity",
                                            .takes = "NAME",
                                            .help = "Judge by the rules of NAME: maelstrom",
                                            .choices = "maelstrom",
                                            .role = OptionRole::kCheck});
  Duration time_limit = Option(&time_limit, Seconds(60), {.name = "time-limit",
                                                          .takes = "SECONDS",
                                                          .help = "Virtual time for operations and faults",
                                                          .can_vary = true});
  Ratio rate = Option(&rate, {5, 1}, {.name = "rate",
                                      .takes = "HZ",
                                      .help = "Total operations per second (default: 5; a sweep varies it)",
                                      .max = 1'000'000,
                                      .can_vary = true});
  Duration hot_start = Option(&hot_start, Duration(),
                              {.name = "hot-start",
                               .takes = "SECONDS",
                               .help = "Begin with 300 operations per second (default: 0; a sweep varies it)",
                               .page = HelpPage::kSweeps,
                               .role = OptionRole::kFault});
  Duration rpc_timeout = Option(&rpc_timeout, Duration(),
                                {.name = "rpc-timeout",
                                 .takes = "SECONDS",
                                 .help = "Client timeout; 0: the workload's default",
                                 .role = OptionRole::kCheck});
  Duration init_timeout = Option(&init_timeout, kUsualInitTimeout,
                                 {.name = "init-timeout",
                                  .takes = "SECONDS",
                                  .help = "Time for a node to start (default: 10; 60 for services, 300 with "
                                          "--compose)",
                                  .page = HelpPage::kLimits,
                                  .role = OptionRole::kCheck});
  std::optional<Duration> setup_timeout =
      Option(&setup_timeout, {}, {.name = "setup-timeout",
                                  .takes = "SECONDS",
                                  .help = "Timeout for setup-complete (default: 10 or 300)",
                                  .page = HelpPage::kLimits,
                                  .role = OptionRole::kCheck});
  OptionsOfWorkloads of_workloads;
  TransactionOptions txn;
  std::vector<std::string> consistency_models =
      Option(&consistency_models, {"strict-serializable"}, {.name = "consistency-models",
                                                            .takes = "A,B",
                                                            .help = "Models that transactions must satisfy",
                                                            .page = HelpPage::kWorkloads,
                                                            .choices = ConsistencyModelChoices,
                                                            .role = OptionRole::kCheck});
  std::string lock_promise = Option(&lock_promise, "exclusion", {.name = "lock-promise",
                                                                 .takes = "NAME",
                                                                 .help = "exclusion, or fencing: leases may expire",
                                                                 .page = HelpPage::kWorkloads,
                                                                 .choices = "exclusion fencing",
                                                                 .role = OptionRole::kCheck});
  std::string queue_order = Option(&queue_order, "fifo", {.name = "queue-order",
                                                          .takes = "NAME",
                                                          .help = "Order that a queue guarantees: fifo or any",
                                                          .page = HelpPage::kWorkloads,
                                                          .choices = "fifo any",
                                                          .role = OptionRole::kCheck});
  // "", "total", or a fraction as it was written.
  std::string availability = Option(&availability, "",
                                    {.name = "availability",
                                     .takes = "FRACTION",
                                     .help = "Share of operations that must succeed, or total",
                                     .check = CheckAvailabilityText,
                                     .is_safe = true,
                                     .role = OptionRole::kCheck});
  std::vector<std::string> at_most = Option(&at_most, {},
                                            {.name = "at-most",
                                             .takes = "FIGURE=N",
                                             .help = "Limit msgs-per-op, median-stable-latency or max-stable-latency "
                                                     "(repeatable)",
                                             .page = HelpPage::kSweeps,
                                             .form = ListForm::kRepeated,
                                             .check = CheckFigureLimit,
                                             .is_safe = true,
                                             .role = OptionRole::kCheck});

  NetworkOptions network;
  std::string loss_scope = Option(&loss_scope, "all",
                                  {.name = "loss-scope",
                                   .takes = "NAME",
                                   .help = "all, or partitions: --p-loss spares the services that they spare "
                                           "(default: all; partitions if a sweep draws the loss)",
                                   .page = HelpPage::kFaults,
                                   .choices = "all partitions",
                                   .role = OptionRole::kFault});
  uint64_t seq_kv_staleness = Option(&seq_kv_staleness, 32,
                                     {.name = "seq-kv-staleness",
                                      .takes = "N",
                                      .help = "Recent states that seq-kv may read from",
                                      .page = HelpPage::kLimits,
                                      .min = 1,
                                      .max = kBillion,
                                      .can_vary = true});
  uint64_t lww_kv_replicas = Option(&lww_kv_replicas, 2, {.name = "lww-kv-replicas",
                                                          .takes = "N",
                                                          .help = "Number of lww-kv replicas",
                                                          .page = HelpPage::kLimits,
                                                          .min = 1,
                                                          .max = 1000,
                                                          .can_vary = true});
  FaultOptions nemesis;
  std::string nemesis_schedule = Option(&nemesis_schedule, kTimetable,
                                        {.name = "nemesis-schedule",
                                         .takes = "NAME",
                                         .help = "bursts, episodes, timetable or walk (default: depends on the faults; "
                                                 "a sweep varies it)",
                                         .page = HelpPage::kFaults,
                                         .choices = "bursts episodes timetable walk"});
  Duration longest_outage =
      Option(&longest_outage, Duration(),
             {.name = "longest-outage",
              .takes = "SECONDS",
              .help = "Limit for one long outage, which extends the run (default: 3600; none if you set --time-limit)",
              .page = HelpPage::kFaults,
              .role = OptionRole::kFault});
  std::optional<Duration> converge_within =
      Option(&converge_within, {},
             {.name = "converge-within",
              .takes = "SECONDS",
              .help = "Wait before final reads (default: 10 to 130)",
              .page = HelpPage::kFaults,
              .role = OptionRole::kCheck});
  std::string start_crash = Option(&start_crash, "",
                                   {.name = "start-crash",
                                    .takes = "KIND:NODE:N",
                                    .help = "Crash a server before file change N of its first start, or none "
                                            "(default: a sweep varies it)",
                                    .page = HelpPage::kSweeps,
                                    .is_safe = true,
                                    .role = OptionRole::kFault});
  Duration recover_within = Option(&recover_within, Seconds(300), {.name = "recover-within",
                                                                   .takes = "SECONDS",
                                                                   .help = "Limit for recovery; 0: no check",
                                                                   .page = HelpPage::kFaults,
                                                                   .role = OptionRole::kCheck});
  std::vector<std::string> expected_exits = Option(&expected_exits, {},
                                                   {.name = "expected-exit",
                                                    .takes = "NAMES=STATUS",
                                                    .help = "A deliberate exit or signal of a service that restarts "
                                                            "(repeatable)",
                                                    .page = HelpPage::kLimits,
                                                    .form = ListForm::kRepeated,
                                                    .is_safe = true,
                                                    .role = OptionRole::kCheck});
  bool fails_fast = Option(&fails_fast, false, {.name = "fail-fast",
                                                .help = "End the run soon after its first failure",
                                                .page = HelpPage::kSweeps});
  uint64_t seeds_per_start = Option(&seeds_per_start, 1, {.name = "seeds-per-start",
                                                          .takes = "N",
                                                          .help = "Start the cluster once for every N seeds",
                                                          .page = HelpPage::kSweeps,
                                                          .min = 1,
                                                          .max = 1000,
                                                          .role = OptionRole::kFault});
  std::optional<uint64_t> start_seed;  // decides the start instead of `seed`, in a run that a search has made
  bool repeats_client = Option(&repeats_client, false, {.name = "repeat-client",
                                                        .help = "Run --client before, during and after faults",
                                                        .page = HelpPage::kFaults,
                                                        .role = OptionRole::kFault});
  std::string disk = Option(&disk, "ext4", {.name = "disk",
                                            .takes = "NAME",
                                            .help = "Power-loss model: ext4, ordered or posix",
                                            .page = HelpPage::kFaults,
                                            .choices = "ext4 ordered posix",
                                            .role = OptionRole::kCheck});
  std::vector<Fault> faults;  // what the nemesis does: those of ScheduleFaults, or fewer
  // As in SimulationConfig, in pairs. In a finished run, time_limit includes these slow periods.
  std::vector<Duration> pace_changes;
  // The run has not happened yet, and episodes or bursts will add to `faults`. A stored run never has this
  // (fault_schedule.h).
  bool awaits_episodes = false;  // not stored
  // The faults from --faults. `faults` and run.json include them too.
  std::vector<Fault> faults_by_hand;  // not stored
  Duration service_time = Option(&service_time, Microseconds(50),
                                 {.name = "service-time",
                                  .takes = "MS",
                                  .help = "Processing time per input line",
                                  .page = HelpPage::kLimits,
                                  .can_vary = true,
                                  .affects_start = true});
  Duration start_gap = Option(&start_gap, Milliseconds(2),
                              {.name = "start-gap",
                               .takes = "MS",
                               .help = "Time between the starts of nodes",
                               .page = HelpPage::kLimits});
  std::string thread_schedule = Option(&thread_schedule, "fifo",
                                       {.name = "thread-schedule",
                                        .takes = "NAME",
                                        .help = "fifo, brief, late, random or pct (default: fifo; a sweep varies it)",
                                        .page = HelpPage::kFaults,
                                        .choices = "brief fifo late pct random",
                                        .affects_start = true});
  Duration late = Option(&late, kUsualLate,
                         {.name = "late",
                          .takes = "MS",
                          .help = "With --thread-schedule late: total delay that pauses can add to one wait",
                          .page = HelpPage::kFaults});
  std::vector<std::string> sources = Option(&sources, {}, {.name = "sources",
                                                           .takes = "A,+B,-C",
                                                           .help = "Source paths for pauses and coverage",
                                                           .page = HelpPage::kFaults,
                                                           .check = CheckSourcePattern});
  bool has_aimed_pauses = false;  // only overrides make long pauses (tools/search/aim.h)
  // A test runner's start has no pauses, and a seed that several runs share (sim/host/pauses/runner_start.h).
  struct RunnerStart {
    uint32_t loads = 0;  // of the user's code, at the end of that start; 0: the run has no such start
    uint64_t seed = 0;
  };
  RunnerStart runner_start;
  std::optional<MachineChoice> machine;  // of `gyre run`; nullopt: the plain machine

  uint64_t max_messages = Option(&max_messages, SimulationConfig::kDefaultMaxMessages,
                                 {.name = "max-messages",
                                  .takes = "N",
                                  .help = "End as unknown after this many messages",
                                  .page = HelpPage::kLimits,
                                  .min = 1,
                                  .max = 1000 * kBillion,
                                  .role = OptionRole::kCheck});
  Duration step_wall_limit = Option(&step_wall_limit, Seconds(10),
                                    {.name = "step-wall-limit",
                                     .takes = "SECONDS",
                                     .help = "Real-time limit on one step of a node",
                                     .page = HelpPage::kLimits,
                                     .role = OptionRole::kCheck});
  LimitOptions limits;
  std::string cpu = Option(&cpu, kVirtualCpu, {.name = "cpu",
                                               .takes = "NAME",
                                               .help = kCpuHelp,
                                               .page = HelpPage::kLimits,
                                               .choices = "native virtual",
                                               .role = OptionRole::kCheck});
  bool allow_network = Option(&allow_network, false, {.name = "allow-network",
                                                      .help = "Allow real network access (nondeterministic)",
                                                      .page = HelpPage::kLimits,
                                                      .role = OptionRole::kCheck});
  uint64_t max_line_bytes = Option(&max_line_bytes, 16u << 20, {.name = "max-line",
                                                                .takes = "MIB",
                                                                .help = "Longest line that a node may print",
                                                                .page = HelpPage::kLimits,
                                                                .min = 1,
                                                                .max = 1u << 20,
                                                                .role = OptionRole::kCheck});
  std::vector<Decision> overrides;
  std::optional<Script> script;  // the saved operations; the main phase ends at time_limit
  CandidateSettings candidate;   // not stored
};

// The value of the override for all keys of that kind of decision.
std::optional<int64_t> DefaultOf(const RunConfig& config, std::string_view kind);

inline uint32_t SteadyClientsOf(const RunConfig& config) {
  return config.steady_clients == 0 ? config.concurrency : std::min(config.steady_clients, config.concurrency);
}
inline bool HasSurgeClients(const RunConfig& config) { return SteadyClientsOf(config) < config.concurrency; }

inline Seed SeedOf(const RunConfig& config) { return {config.seed, config.is_varied}; }

// The first seed of the block that `seed` is in. Blocks begin at seed 1.
inline uint64_t FirstOfBlock(uint64_t seed, uint64_t size) { return seed == 0 ? 0 : seed - (seed - 1) % size; }
// The seed that decides everything until the setup is complete.
inline uint64_t StartSeedOf(const RunConfig& config) {
  if (config.runner_start.loads > 0) return config.runner_start.seed;
  return config.start_seed.value_or(FirstOfBlock(config.seed, config.seeds_per_start));
}

// The same run with another seed, which also decides its start.
inline RunConfig WithSeed(RunConfig config, uint64_t seed) {
  config.seed = seed;
  config.start_seed.reset();
  return config;
}

// The workload whose operations are the user's test commands.
inline constexpr char kCommandsWorkload[] = "commands";

inline const Program& ProgramOf(const RunConfig& config, const NodeConfig& node) {
  return node.program.has_value() ? *node.program : config.program;
}
// The nodes as the host starts them.
std::vector<NodeSpec> NodesOf(const RunConfig& config);

inline bool HasNode(const RunConfig& config, NodeTrait trait) { return FindNode(config.nodes, trait) != nullptr; }
// A snapshot cannot hold a Docker engine.
inline bool FitsSnapshot(const RunConfig& config) { return !HasNode(config, &NodeTraits::creates_containers); }
// The user's directory that the test runs in. Empty if the run has no test on this machine.
std::string TestDirectoryOf(const RunConfig& config);
// The directory in which source files are searched, and from which reports name them.
std::string SourceDirectoryOf(const RunConfig& config);

// The nodes that the workload's clients send requests to: the node of the test, the adapters, or the containers that
// have test commands. All servers if there are none of these.
std::vector<std::string> AskedNodes(const RunConfig& config);

// All programs of this machine in a run: that of --bin, then those of single nodes by name, then those of clients,
// then the old versions, the setups and the properties.
template <typename Config>
auto ProgramsOf(Config& config) {
  using Pointer = std::conditional_t<std::is_const_v<Config>, const Program*, Program*>;
  std::vector<Pointer> programs;
  if (!config.program.bin.empty()) programs.push_back(&config.program);
  const std::vector<const NodeConfig*> nodes = SortedByName(config.nodes);
  for (const bool of_clients : {false, true}) {
    for (const NodeConfig* node : nodes) {
      if (!node->program.has_value() || node->container.has_value() || node->traits.is_client != of_clients) continue;
      programs.push_back(const_cast<Pointer>(&*node->program));
    }
  }
  for (auto& node : config.old_nodes) {
    if (!node.container.has_value()) programs.push_back(&*node.program);
  }
  for (auto& node : config.nodes) {
    if (node.service.has_value() && node.service->setup.has_value()) programs.push_back(&*node.service->setup);
  }
  if (config.properties.has_value()) programs.push_back(&config.properties->program);
  return programs;
}

// The name is used as a file name in node-logs, and must not be mistaken for a client in messages.
bool IsNodeName(std::string_view name);
// Whether the name that `option` takes is a node's. The error says which there are.
absl::Status CheckIsNode(std::string_view option, const std::string& name, const std::vector<std::string>& nodes);
// Whether such a run can be done, whoever wrote down what it is. Errors are one sentence.
absl::Status CheckRun(const RunConfig& run);

// run.json's config member. It has placeholders instead of the values of secrets.
Json ConfigToJson(const RunConfig& config);
// Members that are missing are at their defaults, except bin, seed and workload; unknown ones are an error.
absl::StatusOr<RunConfig> ConfigFromJson(const Json& json);
// Adds the secrets of gyre's own environment that the configuration contains, such as a token in an argument.
void AddCallersSecrets(RunConfig* config);
// A stored configuration, ready to run: with today's values of its secrets. An error names a missing secret.
absl::StatusOr<RunConfig> WithSecrets(const RunConfig& stored);

}  // namespace gyre
