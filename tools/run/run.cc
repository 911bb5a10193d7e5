#include "tools/run/run.h"

#include <fcntl.h>

#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "checkers/availability.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/input_watch.h"
#include "sim/clients/recovery.h"
#include "sim/host/host.h"
#include "sim/nodes/command_node.h"
#include "sim/nodes/server_node.h"
#include "sim/services/services.h"
#include "sim/test_output/error_line.h"
#include "tools/base/console.h"
#include "tools/run/containers.h"
#include "tools/run/crash.h"
#include "tools/run/delay_tape.h"
#include "tools/run/docker_run.h"
#include "tools/run/error_watch.h"
#include "tools/run/expected_exits.h"
#include "tools/run/expected_reports.h"
#include "tools/run/fault_request.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/pack_root.h"
#include "tools/run/properties.h"
#include "tools/run/run_files.h"
#include "tools/run/run_host.h"
#include "tools/run/run_mask.h"
#include "tools/run/run_script.h"
#include "tools/run/serve.h"
#include "tools/run/service_setup.h"
#include "tools/run/simulation_options.h"
#include "tools/run/slow_run.h"
#include "tools/run/start_crash.h"
#include "tools/run/thread_schedule.h"
#include "tools/run/upgrade.h"
#include "tools/run/workload_program.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

// What a failed CHECK says of the run under way.
struct UnderWay {
  uint64_t seed = 0;
  Instant now;
  std::string command;
};
UnderWay* under_way = nullptr;  // one a process, like the simulation

std::string DescribeUnderWay() {
  std::string text = Concat("seed ", under_way->seed, ", at or after virtual time ", ToString(under_way->now));
  if (!under_way->command.empty()) text += Concat("; again: ", under_way->command);
  return text;
}

// Registers the run for as long as it lives.
class CheckScope {
 public:
  explicit CheckScope(UnderWay run) : run_(std::move(run)) {
    under_way = &run_;
    SetCheckContext(DescribeUnderWay);
  }
  ~CheckScope() {
    SetCheckContext(nullptr);
    under_way = nullptr;
  }
  CheckScope(const CheckScope&) = delete;
  CheckScope& operator=(const CheckScope&) = delete;
  void Reached(Instant now) { run_.now = now; }

 private:
  UnderWay run_;
};

// REQUIRES: all nodes before this one in the list were added.
void AddToNetwork(const NodeConfig& node, HostConfig* host) {
  if (!node.container.has_value()) {
    host->addresses.push_back(0);
    host->attachments.push_back(Attachment::kBoth);
    return;
  }
  const Container& container = *node.container;
  const ContainerNetwork& network = container.network;
  const auto index = static_cast<uint32_t>(host->addresses.size());
  host->other_names[node.name] = container.names;
  host->addresses.push_back(container.address);
  host->attachments.push_back(network.is_isolated ? Attachment::kNone
                              : network.has_ipv6  ? Attachment::kBoth
                                                  : Attachment::kIpv4);
  if (network.is_isolated) return;
  for (const PublishedPort& port : network.ports) {
    (port.is_udp ? host->published_udp : host->published_tcp).emplace(port.published, PortOfNode{index, port.target});
  }
}

HostConfig HostConfigOf(const RunConfig& config, const RunSurroundings& surroundings, const Chooser& choose) {
  HostConfig host;
  host.choose = host.decide_loss = choose;
  AddThreadSchedule(config, &host);
  host.seed = StartSeedOf(config);
  host.nodes = NodeNames(config.nodes);
  for (const NodeConfig& node : config.nodes) AddToNetwork(node, &host);
  if (config.date.has_value()) host.date = config.date->seconds;
  host.service_time = config.service_time;
  host.starts_differ = config.start_gap > Duration();
  host.step_wall_limit = config.step_wall_limit;
  host.allow_network = config.allow_network;
  host.has_name_server = HasRealServers(config);
  host.addresses_change = ChangesAddresses(config);
  host.disk_use = DiskUseOf(config);
  host.disk_model = config.disk == "ordered" ? DiskModel::kOrdered
                    : config.disk == "posix" ? DiskModel::kPosix
                                             : DiskModel::kExt4;
  host.keep_calls = surroundings.keep_calls;
  host.core = surroundings.core;
  host.differ = surroundings.differ;
  host.interrupted = surroundings.interrupted;
  host.trace_node = surroundings.trace_node;
  host.trace = surroundings.console;
  host.watch = surroundings.watch;
  host.at_point = surroundings.at_point;
  host.at_line = surroundings.at_line;
  host.prints = surroundings.prints;
  host.printed = surroundings.printed;
  host.code_events = std::make_shared<std::vector<CodeEvent>>();
  host.watches_code_from = surroundings.watches_code_from;
  host.driver = surroundings.driver;
  host.has_native_cpu = config.cpu != kVirtualCpu;
  host.relocation = config.relocation;
  host.sources = config.sources;
  host.omits_breakpoints = surroundings.omits_breakpoints;
  host.varied = surroundings.varied;
  host.charges_real_time = surroundings.charges_real_time;
  host.hidden_failure = surroundings.hidden_failure;
  host.lists_tests = surroundings.lists_tests;
  host.line_report = surroundings.line_report;
  if (surroundings.keep_files && !surroundings.directory.empty()) {
    host.keep_files = Concat(surroundings.directory, "/", kNodeFiles);
  }
  return host;
}

// `nodes` may grow during the run.
SimulationHooks HooksOf(const RunConfig& config, const NodeList& nodes, const RunSurroundings& surroundings,
                        RunFiles& files, Decisions& decisions, CheckScope& scope) {
  SimulationHooks hooks;
  hooks.journal = &files.journal();
  hooks.journal->Listen(surroundings.recorded);
  hooks.decisions = &decisions;
  hooks.director = surroundings.director;
  hooks.until = surroundings.until;
  hooks.live_node = surroundings.live_node;
  hooks.is_live = surroundings.is_live;
  hooks.interrupted = surroundings.interrupted;
  hooks.parse_fault_request = [&config](std::string_view text) { return ParseFaultRequest(text, config); };
  // Each check with a workload program's model would start that program again. Properties need the whole run.
  if (!HasNode(config, &NodeTraits::defines_operations) && !config.properties.has_value()) {
    hooks.is_invalid_prefix = [&config](const History& history) { return IsInvalidPrefix(config, history); };
  }
  hooks.progress = [&, notice = SlowRunNotice()](const Progress& progress) mutable {
    scope.Reached(progress.now);
    notice.Update(SeedOf(config), progress);
    if (surroundings.progress) surroundings.progress(progress);
  };
  hooks.log = [&](size_t node, Instant time, std::string_view bytes) {
    files.Log(node, time, bytes);
    if (surroundings.logged) surroundings.logged(node, time, bytes);
    if (!surroundings.log_stderr || !surroundings.console) return;
    while (!bytes.empty() && bytes.back() == '\n') bytes.remove_suffix(1);
    for (size_t end = 0; end != std::string_view::npos;
         bytes.remove_prefix(end == std::string_view::npos ? 0 : end + 1)) {
      end = bytes.find('\n');
      surroundings.console(Concat(ToString(time), " ", nodes[node].name, ": ", bytes.substr(0, end)));
    }
  };
  const bool logs = (surroundings.log_net_send || surroundings.log_net_recv) && surroundings.console;
  if (logs || surroundings.sent) {
    hooks.net_log = [&surroundings, logs](bool send, Instant time, const Message& message, const Roster& roster) {
      if (send && surroundings.sent) surroundings.sent(message, roster);
      if (!logs || !(send ? surroundings.log_net_send : surroundings.log_net_recv)) return;
      surroundings.console(Concat(ToString(time), send ? " send " : " recv ", roster.name(message.src), " -> ",
                                  roster.name(message.dest), " ", message.body));
    };
  }
  return hooks;
}

void ReportNoTests(const RunConfig& config, SimulationResult* simulation) {
  const NodeConfig* test = FindNode(config.nodes, &NodeTraits::runs_test);
  simulation->findings.push_back({.time = simulation->end,
                                  .node = test == nullptr ? "" : test->name,
                                  .kind = kNoTests,
                                  .facts = Json::ObjectOf({{"what", kNoTests}}),
                                  .invalidates = false,
                                  .casts_doubt = true});
}

// A service's messages on stdout, and the last line of a container's log when it exits, are from gyre.
void RemoveInitFrom(Json* facts) {
  std::erase_if(facts->AsObject(), [](const auto& member) { return member.first == "stdout"; });
  const Json* log = facts->Find("stderr");
  if (log == nullptr || *facts->Find("what") != Json("ended")) return;
  const std::string own = log->AsString().substr(0, log->AsString().rfind("gyre: the program ended"));
  facts->Set("stderr", own);
  if (const std::string_view error = ErrorLineOf(own); !error.empty()) {
    facts->Set("what", "service-ended");
    facts->Set("error", error);
  }
}

// Members of replies that the protocol does not name: allowed, and counted.
Json ExtraMembersOf(const ReplyCensus& census) {
  Json::Object members;
  for (const auto& [name, count] : census.extra_members) members.emplace_back(name, count);
  return members;
}

// Wraps commands and plain servers, which lack the JSON protocol. `specs` are those of config.nodes.
void AdaptNodes(const RunConfig& config, const std::vector<NodeSpec>& specs, TestsOfCommand* tests,
                std::vector<std::unique_ptr<Node>>* nodes) {
  for (size_t i = 0; i < specs.size(); ++i) {
    std::unique_ptr<Node>& node = (*nodes)[i];
    const bool is_command = specs[i].role == NodeRole::kServer && specs[i].command.has_value();
    if (is_command) node = MakeCommandNode(std::move(node), specs[i].command->directory, tests);
    if (!config.nodes[i].traits.listens) continue;
    const std::optional<StartCrash> start = StartCrashOf(config);
    const Crash crash = start.has_value() && start->node == specs[i].name ? start->crash : Crash();
    node = MakeServerNode(std::move(node), StartsInOrder(config), crash);
  }
}

void AddServices(const RunConfig& config, const Chooser& choose, std::vector<std::unique_ptr<Node>>* nodes) {
  ServiceOptions options = ServiceOptionsOf(config);
  options.choose = [choose](uint64_t key, LocalInstant now, absl::FunctionRef<int64_t(Draw&)> draw) {
    return choose("service", key, Instant(now.ns()), 0, draw);
  };
  for (const ServiceRow& service : Services()) nodes->push_back(service.make(options));
}

void ReportInputs(const Host& host, const RunConfig& config, PropertyRun& properties, RunResult* result) {
  result->manifest = properties.WithFiles(host.Manifest());
  result->listings = host.Listings(config.relocation.ToReal(config.project));
}

void Report(const RunHost& run_host, const RunConfig& config, RunResult* result) {
  run_host.Report(result);
  const Host& host = run_host.host();
  DigestStream calls;
  const std::vector<std::string> names = NodeNames(WithCreatedNodes(config, *result).nodes);
  for (uint32_t i = 0; i < names.size(); ++i) {
    const ProcessReport report = host.Report(i);
    result->nodes.push_back({names[i], report.call_digest, report.stops, report.calls, report.call_log,
                             report.connects, report.leak, report.unsupported, report.has_sanitizer});
    if (i == 0) result->sanitizer_pids = report.sanitizer_pids;
    result->unpaused.insert(report.unpaused.begin(), report.unpaused.end());
    const bool is_reordered = report.has_paused || (config.thread_schedule != "fifo" && !HasPauses(config));
    if (report.has_threads) result->paused_threads = result->paused_threads == true || is_reordered;
    calls.Add(names[i]);
    calls.Add(report.call_digest.high);
    calls.Add(report.call_digest.low);
    if (!report.leak.is_null()) result->grade = "leaky";
  }
  result->call_digest = calls.Get().Hex();
}

// Maelstrom tolerates a malformed reply too, unless that kind of request has no success.
void RejectUnservedRequests(const ReplyCensus& census, std::vector<RunFinding>* findings) {
  for (RunFinding& finding : *findings) {
    if (!IsMalformedReply(finding) || *finding.facts.Find("expected") == Json("error")) continue;
    finding.invalidates |= census.IsBroken(finding.node, finding.facts.Find("request")->AsString());
  }
  // The reply says more than the outage that follows from it.
  const auto is_rejected = [](const RunFinding& each) { return IsMalformedReply(each) && each.invalidates; };
  if (std::ranges::none_of(*findings, is_rejected)) return;
  std::erase_if(*findings, [](const RunFinding& each) {
    return each.kind == kNoRecovery && each.facts.StringField("error") == kMalformedReply;
  });
}

RunResult ResultOf(const RunConfig& config, SimulationResult simulation, const ReplyCensus* census,
                   const TestsOfCommand& tests, std::vector<CodeEvent> code_events) {
  RunResult result;
  if (tests.ran_no_test) ReportNoTests(config, &simulation);
  result.simulation = std::move(simulation);
  result.tests = tests.list;
  for (RunFinding& finding : result.simulation.findings) {
    const NodeConfig* const node = FindNode(config.nodes, finding.node);
    const bool is_service = node != nullptr && (node->container.has_value() || node->traits.listens);
    if (is_service && finding.facts.is_object()) RemoveInitFrom(&finding.facts);
  }
  if (census != nullptr) result.extra_members = ExtraMembersOf(*census);
  if (census != nullptr && config.parity.empty()) RejectUnservedRequests(*census, &result.simulation.findings);
  result.code_events = std::move(code_events);
  StartStacksAtAssertions(&result);
  return result;
}

// A failure is not the program's if the program ran into a feature that this machine lacks.
absl::Status CheckMachine(const SimulationResult& simulation) {
  // The finding, and the entry of `gyre doctor`.
  constexpr std::pair<const char*, std::string_view> kLacks[] = {{"no-ids", "subordinate ids"},
                                                                 {"no-network", "tap device"}};
  for (const RunFinding& finding : simulation.findings) {
    const Json* what = finding.facts.Find("what");
    for (const auto& [lack, feature] : kLacks) {
      if (what == nullptr || !(*what == Json(lack))) continue;
      for (const Capability& each : ProbeCapabilities()) {
        if (each.name != feature || each.available) continue;
        return absl::FailedPreconditionError(
            Concat("No verdict: ", EscapeForTerminal(finding.node), " needs a feature that this machine lacks (",
                   feature, "), so ", each.loss, ". To fix it: ", each.remedy, "."));
      }
    }
  }
  return absl::OkStatus();
}

absl::Status AddVerdict(const RunConfig& config, const RunSurroundings& surroundings, ProgramRun* program,
                        PropertyRun* properties, const TestsOfCommand& tests, RunResult* result) {
  absl::StatusOr<Verdict> verdict =
      program == nullptr ? JudgeHistory(config, result->simulation.history) : program->Check(&result->simulation);
  if (absl::Status status = verdict.ok() ? properties->Check(result) : absl::OkStatus(); !status.ok()) verdict = status;
  if (!verdict.ok()) {
    absl::Status status = CheckMachine(result->simulation);
    status.Update(verdict.status());
    return status;
  }
  if (absl::Status& mistake = result->mistake; !mistake.ok()) {
    if (absl::Status status = CheckMachine(result->simulation); !status.ok()) return status;
    mistake = absl::Status(mistake.code(), Concat(mistake.message(), "\nThe seed was ", ToString(SeedOf(config)), "."));
    if (!surroundings.allows_mistake) return mistake;
  }
  CheckResult(config, *std::move(verdict), result);
  result->command_output = tests.output;
  result->failed_tests = FailedTestsOf(tests.results, config.program, TestDirectoryOf(config));
  if (result->valid != Validity::kInvalid)
    result->failed_tests = {.hides_skips = tests.list.hides_skips, .tolerated = tests.list.tolerated};
  return result->valid == Validity::kValid ? absl::OkStatus() : CheckMachine(result->simulation);
}

absl::Status CheckLoad(const RunConfig& config, bool has_workload) {
  if (!has_workload) return absl::InvalidArgumentError(Concat("There is no workload ", config.workload, "."));
  return ParseAvailability(config.availability).status();
}

Workload ConfiguredFor(const RunConfig& config, Workload workload) {
  if (config.rpc_timeout > Duration()) workload.client.rpc_timeout = config.rpc_timeout;
  workload.setup = SetupWithContainers(config, SetupWithServers(config, std::move(workload.setup)));
  return workload;
}

// `docker` is nullptr for a run without a Docker engine.
absl::StatusOr<RunResult> RunOn(RunHost& host, const RunConfig& config, const RunSurroundings& surroundings,
                                PropertyRun& properties, DockerRun* docker = nullptr) {
  ProgramRun own(&config, surroundings.workload_program);
  ProgramRun* const program = surroundings.workload_program == nullptr ? nullptr : &own;
  const WorkloadRow* row = FindWorkload(config.workload);
  if (absl::Status status = CheckLoad(config, row != nullptr || program != nullptr); !status.ok()) return status;
  Decisions* door = nullptr;  // open as soon as nodes run
  absl::StatusOr<std::vector<NodeSpec>> specs = StartingNodesOf(config);
  const absl::StatusOr<std::vector<FinishedSetup>> setups = RunSetups(config);
  if (!specs.ok() || !setups.ok()) return specs.ok() ? setups.status() : specs.status();
  for (const FinishedSetup& setup : *setups) (*specs)[setup.node].first_files = setup.files;
  const Chooser choose = [&door](auto... arguments) { return door->Choose(arguments...); };
  HostConfig host_config = HostConfigOf(config, surroundings, choose);
  const std::shared_ptr<BriefPauses> brief = host_config.brief;
  const std::shared_ptr<std::vector<CodeEvent>> code_events = host_config.code_events;
  if (docker != nullptr) docker->AddTo(&host_config);
  absl::StatusOr<std::vector<std::unique_ptr<Node>>> nodes = host.MakeNodes(std::move(host_config), *specs);
  if (!nodes.ok()) return nodes.status();
  TestsOfCommand tests = {.lists_failures = HasNode(config, &NodeTraits::lists_failed_tests)};
  AdaptNodes(config, *specs, &tests, &*nodes);
  AddServices(config, choose, &*nodes);

  RunFiles files(surroundings.directory, NodeNames(config.nodes));
  TapeDeck deck(config.network, DefaultOf(config, "delay"), config.candidate.tape.get(), surroundings.tape);
  Decisions decisions(StartSeedOf(config), config.overrides, [&](const Decision& decision) {
    files.Record(decision);
    deck.OnDecision(decision);
    if (surroundings.decided) surroundings.decided(decision);
  });
  door = &decisions;
  CheckScope scope({config.seed, Instant(), surroundings.command});
  const auto start = std::chrono::steady_clock::now();
  const WorkloadOptions options = WorkloadOptionsOf(config);
  Workload workload =
      program == nullptr ? row->make(options) : program->MakeWorkload(options, &decisions, surroundings.records_script);
  RunScript script(&config, &surroundings);
  if (absl::Status status = script.Check(workload); !status.ok()) return status;
  const std::shared_ptr<const ReplyCensus> census = workload.census;
  const NodeList& all_nodes = docker == nullptr ? config.nodes : docker->nodes();
  SimulationHooks hooks = HooksOf(config, all_nodes, surroundings, files, decisions, scope);
  RunMask mask(&config);
  properties.Watch(&all_nodes, mask.Watch(surroundings.recorded, &hooks), &hooks);
  if (program != nullptr) program->WatchLog(&hooks);
  ErrorWatch errors(&hooks);
  if (surroundings.at_until) hooks.at_until = [&] { surroundings.at_until(host.host()); };
  host.AddHooks(&hooks);
  deck.AddHooks(&hooks);
  AddPauseHooks(brief, &hooks);
  SimulationConfig settings = SimulationConfigOf(config);
  if (docker != nullptr) docker->AddTo(&host.host(), &files, &hooks);
  if (docker != nullptr) docker->AddTo(&settings, &*nodes);
  absl::StatusOr<SimulationResult> simulation =
      Simulate(settings, *nodes, script.LoadOf(options, ConfiguredFor(config, std::move(workload))), hooks);
  mask.FlushLogs();
  if (!simulation.ok()) return simulation.status();
  if (host.only_compares()) return absl::NotFoundError("the run ended during its start");

  simulation->coverage.errors = errors.Report(config, *simulation);
  RunResult result = ResultOf(config, *std::move(simulation), census.get(), tests, std::move(*code_events));
  result.files = files.Close();
  if (docker != nullptr) docker->Report(&result);
  Report(host, config, &result);
  if (auto status = AddVerdict(config, surroundings, program, &properties, tests, &result); !status.ok()) return status;
  result.wall_seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  result.unmatched_overrides = decisions.Unmatched();
  script.Report(program, &result);
  if (surroundings.needs_manifest) ReportInputs(host.host(), config, properties, &result);
  ReportSetups(*setups, &result);
  return result;
}

// Starts the workload program, unless the run has none or borrows one. `owner` gets a started program.
absl::Status ProvideWorkloadProgram(const RunConfig& config, RunSurroundings* surroundings,
                                    std::unique_ptr<WorkloadProgram>* owner) {
  if (!HasNode(config, &NodeTraits::defines_operations) || surroundings->workload_program) return absl::OkStatus();
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> started =
      StartWorkloadProgram(config, surroundings->before_workload);
  if (!started.ok()) return started.status();
  *owner = *std::move(started);
  surroundings->workload_program = owner->get();
  return absl::OkStatus();
}

}  // namespace

// The comparison is a separate simulation, so that a start that does not match never reaches the run's callbacks.
bool FitsSavedStart(const RunConfig& config, const RunSurroundings& surroundings) {
  if (surroundings.saved_start == nullptr || !surroundings.saved_start->is_saved) return false;
  const ScopedPackRoot root(config.pack);
  RunSurroundings silent;
  silent.differ = surroundings.differ;
  silent.keep_calls = surroundings.keep_calls;
  silent.trace_node = surroundings.trace_node;
  silent.workload_program = surroundings.workload_program;
  std::unique_ptr<WorkloadProgram> program;
  if (!ProvideWorkloadProgram(config, &silent, &program).ok()) return false;
  RunHost host(config, StartUse::kCompare, surroundings.saved_start);
  PropertyRun no_properties(&config, nullptr, nullptr);
  return absl::IsCancelled(RunOn(host, config, silent, no_properties).status());
}

static absl::StatusOr<RunResult> RunInRoot(const RunConfig& config, RunSurroundings surroundings) {
  // The run's directory is outside the root of a pack.
  const ScopedFd directory(config.pack.empty() ? -1 : open(surroundings.directory.c_str(), O_PATH | O_CLOEXEC));
  if (directory.valid()) surroundings.directory = Concat("/proc/self/fd/", directory.get());
  const ScopedPackRoot root(config.pack);
  if (!root.status().ok()) return root.status();
  std::unique_ptr<WorkloadProgram> program;
  if (absl::Status status = ProvideWorkloadProgram(config, &surroundings, &program); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> checker = nullptr;
  if (config.properties.has_value()) checker = StartPropertiesProgram(config, surroundings.before_workload);
  if (!checker.ok()) return checker.status();
  PropertyRun properties(&config, surroundings.workload_program, checker->get());
  if (HasNode(config, &NodeTraits::creates_containers)) {
    const RunConfig start = WithoutCreatedNodes(config);
    DockerRun docker(start);
    RunHost host(start, StartUse::kNone, nullptr);
    absl::StatusOr<RunResult> result = RunOn(host, start, surroundings, properties, &docker);
    if (result.ok()) docker.CorrectManifest(&*result);
    return result;
  }
  if (FitsSavedStart(config, surroundings)) {
    RunHost host(config, StartUse::kRestore, surroundings.saved_start);
    return RunOn(host, config, surroundings, properties);
  }
  RunHost host(config, surroundings.save_start == nullptr ? StartUse::kNone : StartUse::kSave, surroundings.save_start);
  return RunOn(host, config, surroundings, properties);
}

absl::StatusOr<RunResult> Run(const RunConfig& config, const RunSurroundings& given) {
  timespec start = {};
  clock_gettime(CLOCK_REALTIME, &start);
  const RunMask mask(&config);
  absl::StatusOr<RunResult> result = RunInRoot(config, mask.WithMaskedConsole(given));
  if (result.ok()) DropExpectedReports(config, given, &*result);
  if (result.ok()) mask.Mask(&*result);
  if (!result.ok()) result = mask.Masked(result.status());
  CheckInputs();
  // A snapshot would pass a partly written file on to later runs.
  if (given.save_start != nullptr && !RewrittenInput(start).empty()) {
    const bool always_ends_run = given.save_start->always_ends_run;
    const SavedStart discarded = std::exchange(*given.save_start, {});
    given.save_start->always_ends_run = always_ends_run;
  }
  if (ChangedInput().empty()) return result;
  return absl::FailedPreconditionError(Concat(EscapeForTerminal(ChangedInput()), " changed while gyre ran."));
}

}  // namespace gyre
