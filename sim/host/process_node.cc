#include "sim/host/process_node.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/call_trace.h"
#include "sim/host/calls/disk.h"
#include "sim/host/calls/sanitizer_output.h"
#include "sim/host/calls/shared_ports.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/code/jit_code.h"
#include "sim/host/compute/endless_loop.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/debug/inspect_node.h"
#include "sim/host/files/cgroup_files.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/project_files.h"
#include "sim/host/files/reserved_room.h"
#include "sim/host/files/steady_files.h"
#include "sim/host/files/test_reports.h"
#include "sim/host/host.h"
#include "sim/host/machine/drawn_machine.h"
#include "sim/host/network/node_network.h"
#include "sim/host/pauses/line_stops.h"
#include "sim/host/pauses/pause_watch.h"
#include "sim/host/pauses/runner_start.h"
#include "sim/host/start/container_init.h"
#include "sim/host/start/real_directory.h"
#include "sim/host/start/sandbox.h"
#include "sim/host/start/shared_volumes.h"
#include "sim/host/step_meter.h"
#include "sim/host/threads/code_watch.h"
#include "sim/host/threads/scheduler.h"
#include "sim/host/threads/standstill.h"
#include "sim/host/threads/thread_lives.h"
#include "sim/host/threads/thread_order.h"
#include "sim/host/threads/yielders.h"
#include "sim/host/tracee/copy_paths.h"
#include "sim/host/tracee/deadlines.h"
#include "sim/host/tracee/node_addresses.h"
#include "sim/host/tracee/place.h"
#include "sim/host/tracee/process_table.h"
#include "sim/host/tracee/processors.h"

namespace gyre {
namespace {

// How far a step's own time may run ahead before its output waits for it, and before it can be cut off. Runtimes
// read the clock a few times more or less with the length of a path or the state of their heap; without this the
// microseconds of those reads would move every later message. A start-up reads it thousands of times.
constexpr int64_t kFreeInStep = 1'000'000;
constexpr int64_t kFreeAtStart = 10'000'000;
// The longest step of a node that never blocks.
constexpr int64_t kLongestStep = kSecond;

constexpr size_t kUnfinishedLineShown = 1000;

// Not every language's sleep is such a call: Go's and Java's look like any other wait.
bool FirstThreadSleeps(const NodeState& node) {
  if (node.threads.empty()) return false;
  const Thread& first = *node.threads.front();
  if (first.ordinal != 0 || first.state != ThreadState::kHeld) return false;
  const uint64_t call = first.regs.call();
  const bool waits_for_nothing = (call == SYS_select || call == SYS_pselect6) && first.regs.arguments()[0] == 0;
  return call == SYS_nanosleep || call == SYS_clock_nanosleep || waits_for_nothing;
}

// `start` is the beginning of a step. The host has the seed of the tests once the runner's start has ended.
void FollowRunner(NodeState& node, int64_t start) {
  node.runner->OnIdle(start - node.now());
  if (!node.runner->has_just_ended()) return;
  node.runner->BeginTests();
  node.lines->BeginTests();
}

NodeDeath KilledByUs() {
  NodeDeath death;
  death.by_signal = true;
  death.code = SIGKILL;
  death.by_request = true;
  return death;
}

}  // namespace

ProcessNode::ProcessNode(const HostConfig& config, const NodeFilters& filters, Watchdog& watchdog,
                         RealDirectories& directories, SharedVolumes& shared_volumes, NodeSpec spec,
                         uint32_t index, Observed* observed)
    : config_(config),
      filters_(filters),
      watchdog_(watchdog),
      directories_(directories),
      shared_volumes_(shared_volumes),
      spec_(std::move(spec)),
      index_(index),
      observed_(observed),
      created_at_(WallTime()) {
  real_time_ = RealtimeStartOf(config_);
  if (HasOwnDate()) real_time_ = *spec_.command->date * kSecond + (DrawsMachine() ? 0 : PhaseOfClock(config_.seed));
  if (config_.disk_use.changes || config_.disk_use.reads) disk_ = std::make_unique<Disk>(config_, index_);
}

ProcessNode::~ProcessNode() { Release(); }

SandboxConfig ProcessNode::SandboxOfSpec() const {
  SandboxConfig sandbox;
  sandbox.program = spec_.container.has_value() ? ContainerInit(spec_) : spec_.program;
  sandbox.container = spec_.container;
  if (spec_.container.has_value()) sandbox.mount_sources = shared_volumes_.SourcesOf(*spec_.container);
  sandbox.limits = spec_.limits;
  sandbox.network = config_.allow_network;
  const bool is_isolated = config_.AttachmentOf(index_) == Attachment::kNone ||
                           (spec_.container.has_value() && spec_.container->network.is_isolated);
  if (!config_.nodes.empty() && config_.nodes.size() <= kMostAddresses && !is_isolated) {
    sandbox.address = AddressOfNode(index_);
  }
  if (!config_.nodes.empty()) sandbox.host_name = spec_.name;
  if (spec_.container.has_value() && !spec_.container->host_name.empty()) {
    sandbox.host_name = spec_.container->host_name;
  }
  sandbox.command = spec_.command;
  sandbox.project = spec_.project;
  sandbox.relocation = config_.relocation;
  sandbox.is_unprivileged = spec_.is_unprivileged;
  sandbox.has_fault_command = spec_.command.has_value() && config_.nodes.size() > 1;
  if (sandbox.has_fault_command) sandbox.program.env.emplace_back(kFaultVariable, kFaultCommandOnHost);
  AddReportVariable(spec_, &sandbox.program);
  sandbox.filter = filters_.usual;
  sandbox.filter_of_virtual_pids = filters_.of_virtual_pids;
  sandbox.shifted = config_.differ;
  sandbox.first_pid = first_pid_;
  return sandbox;
}

// Longer than 70 lines: a flat sequence that copies settings into the sandbox, and its results into the node.
absl::Status ProcessNode::Start(LocalInstant now, uint32_t incarnation, Files files) {
  CHECK(incarnation > 0 || files == Files::kEmpty);
  Release();
  if (std::exchange(has_new_image_, false)) files = Files::kEmpty;
  SetNameScope(index_, NameScope::kAll);
  state_ = std::make_unique<NodeState>();
  NodeState& node = *state_;
  node.config = &config_;
  node.spec = &spec_;
  node.name = spec_.name;
  node.index = index_;
  node.incarnation = incarnation;
  node.power_failures = power_failures_;
  if (config_.trace && config_.trace_node == spec_.name) {
    // Where threads are preempted after so many instructions no stop may be added.
    node.trace = std::make_shared<CallTrace>(!config_.PreemptsAnywhere(), config_.trace);
  }
  if (config_.watch && config_.Pauses(spec_)) node.watch = std::make_shared<PauseWatch>(&node);
  if (LineStops::IsWanted(config_, spec_)) node.lines = std::make_shared<LineStops>(&node);
  if (config_.PausesAnywhere()) node.runner = std::make_shared<RunnerStart>(&node);
  node.clock.Start(now.ns());
  node.clock.page->realtime = real_time_;
  // The second run of a double check does without the fast path: it must make no difference. Where threads are
  // preempted after so many instructions it would make one.
  node.clock.has_page = (!config_.differ || config_.choose != nullptr) && !config_.charges_real_time;
  busy_until_ = now.ns();
  progress_ = NodeProgress();
  must_terminate_ = false;
  process_faults_.clear();
  StartFileClock();  // before the pipes exist, so that their times are replaced too
  ChooseMachine();
  if (!node.in.Open() || !node.out.Open(spec_.limits.output_bytes + 1) ||
      !node.err.Open(spec_.limits.output_bytes)) {
    return absl::ResourceExhaustedError(absl::StrCat("cannot create the pipes of node ", spec_.name, ": ",
                                                     std::strerror(errno),
                                                     "; raise the open file limit (ulimit -n) or run fewer nodes"));
  }
  node.err.AwaitFirstWrite();
  SandboxConfig sandbox = SandboxOfSpec();
  // A client may send and receive messages, so it keeps the pipes of a node.
  const bool speaks_no_protocol = spec_.command.has_value() && spec_.role != NodeRole::kClient;
  const ScopedFd no_input(speaks_no_protocol ? open("/dev/null", O_RDONLY | O_CLOEXEC) : -1);
  sandbox.stdin_read = no_input.valid() ? no_input.get() : node.in.read_end();
  sandbox.stdout_write = speaks_no_protocol ? node.err.write_end() : node.out.write_end();
  sandbox.stderr_write = node.err.write_end();
  sandbox.make_real_place = [&](const Program& program) { return MakeRealPlace(program, files); };
  node.disk = disk_.get();
  if (disk_ != nullptr) disk_->Restart();
  if (files == Files::kEmpty) {
    if (disk_ != nullptr) disk_->log().Forget();
    volume_.Reset();
  } else if (volume_.valid()) {
    sandbox.volume = volume_.get();
    GoOnWith(node, kept_);
  }
  sandbox.project_time = node.file_clock->project_time;
  absl::StatusOr<SpawnedNode> spawned = Spawn(sandbox);
  if (!spawned.ok()) {
    state_.reset();
    return spawned.status();
  }
  node.in.CloseReadEnd();
  node.out.CloseWriteEnd();
  node.err.CloseWriteEnd();
  node.stub = spawned->stub;
  node.pid_namespace = spawned->pid_namespace;
  node.user_namespace = spawned->user_namespace;
  node.directory = spawned->directory;
  if (node.directory != kNodeDirectory) node.stand_in = directories_.StandIn();
  if (spec_.container.has_value()) node.stand_in = "/dev/.g";  // its /tmp may be read-only or shared
  if (files == Files::kKept && !volume_.valid() && spawned->volume.valid()) {
    spawned->losses.emplace_back("its files could not be kept for its next start (open_tree)");
  }
  volume_ = std::move(spawned->volume);
  for (const auto& [name, value] : sandbox.program.env) {
    if (name != kAssertionsVariable) continue;
    node.assertions.SetPlaces(Relocated(value, node.directory), spec_.container.has_value() ? kContainerOutput : "");
  }
  node.private_files = spawned->losses.empty() || spec_.container.has_value();
  node.has_index_copies = node.private_files && !spec_.container.has_value();
  for (const std::string& loss : spawned->losses) node.FindLeak("surroundings", "surroundings", {{"loss", loss}});
  const Program started = node.guard == nullptr ? spec_.program : config_.relocation.ToReal(spec_.program);
  NoteOpened(node, started.bin);
  if (!started.interpreter.empty()) NoteOpened(node, started.interpreter[0]);
  Adopt(node, spawned->main);
  FindPrivateDevices(node, OwnPlaces());
  if (!spec_.container.has_value()) FindProjectDevices();
  if (spec_.command.has_value()) PrepareCommand();
  NoteMounts(node, sandbox.mount_sources);
  return files == Files::kKept ? absl::OkStatus() : AddFirstFiles();
}

SnapshotSubject ProcessNode::AsSnapshotSubject() {
  SnapshotSubject subject = {state_.get(), &volume_, SandboxOfSpec(), OwnPlaces()};
  subject.sandbox.project_time = state_->file_clock->project_time;
  return subject;
}

void ProcessNode::StartFileClock() {
  NodeState& node = *state_;
  node.file_clock->real_start = EarliestFileTime(created_at_);
  node.file_clock->project_time = ProjectTime(real_time_);
  NoteVirtualTime(node, node.file_clock->project_time);
  if (!spec_.container.has_value()) return;
  std::shared_ptr<FileClock>& shared = shared_volumes_.file_clock();
  if (shared == nullptr) shared = node.file_clock;
  node.file_clock = shared;
}

void ProcessNode::PrepareCommand() {
  if (spec_.role == NodeRole::kClient) return;
  state_->main->descriptors->stdin_moved = true;
  // Cheap clock reads and leads keep messages in place. A command sends none, and a test may measure itself.
  state_->clock.EndStart();
  state_->clock.has_leads = false;
}

int64_t ProcessNode::LimitCommand(int64_t next) {
  NodeState& node = *state_;
  const int64_t limit = spec_.command->time_limit->ns();
  const bool is_deadlock = next == kNever && !node.reaches_outside && config_.nodes.size() <= 1;
  if (node.death.has_value() || node.stuck.has_value() || (!is_deadlock && node.now() < limit)) {
    return std::min(next, limit);
  }
  const char* const kind = is_deadlock ? "deadlock" : "time-limit";
  if (node.watch != nullptr) node.watch->Hang();
  node.Find(kind, kind, {{"now_ns", is_deadlock ? node.now() : limit}, {"threads", WaitingThreads(node)}}, true);
  node.death = KilledByUs();
  return kNever;
}

StepResult ProcessNode::Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) {
  CHECK(state_ != nullptr && !state_->death.has_value());
  NodeState& node = *state_;
  const int64_t start = std::max(now.ns(), busy_until_);
  node.clock.step_start = start;
  CodeWatch::StartIfDue(node);
  if (node.runner != nullptr) FollowRunner(node, start);
  PassIdleTime(node, LatestDue(node, start));
  // The clock of a command shows its date when it first runs.
  if (HasOwnDate() && node.turns == 0) gyre::SetRealTime(node, real_time_ - node.now());
  const int64_t own_start = node.now();
  const StepMeter meter(node);
  const bool starts = node.clock.starts();
  // The lead that the start-up had for free stays free: it differs with the length of the program's path.
  node.clock.free_time = starts ? kFreeAtStart : kFreeInStep + std::max<int64_t>(started_at_ - start, 0);
  // L may be ahead already; then it moves on by little, or a node that never blocks would run away from the others.
  const int64_t free_until = std::max(start + node.clock.free_time, own_start + config_.service_time.ns());
  node.clock.until = std::max(std::min(until.ns(), own_start + kLongestStep), free_until);
  node.clock.look_at = free_until;
  node.clock.silent_until = 0;
  node.SetClockRate();
  if (!inbox.empty()) node.clock.EndEmptyPolls();
  node.in.Append(inbox);
  if (std::exchange(must_terminate_, false)) SendStopSignal();
  for (const ProcessFault& fault : std::exchange(process_faults_, {})) ApplyProcessFault(fault);
  node.probe_needed = true;
  node.awaits_lock = false;
  AllocateIfShort(node, 0);
  AllowPreemption(node);
  if (node.network != nullptr) node.network->RunTimers(start);
  bool cut_off = RunUntilQuiescent(node, watchdog_, start_delays_);
  // What its sockets have sent is taken now, which may make room for who sends more.
  while (node.network != nullptr && node.network->Collect() && !cut_off && !node.death.has_value()) {
    node.probe_needed = true;
    cut_off = RunUntilQuiescent(node, watchdog_, start_delays_);
  }

  if (starts && inbox.empty() && node.now() - start > kFreeInStep) started_at_ = node.now();
  if (!cut_off) node.clock.EndEmptyPolls();
  if (node.stuck.has_value()) SearchJitCode();

  StepResult result;
  LimitOutput();
  result.work = meter.Finish(node);
  const int64_t lines_read = static_cast<int64_t>(node.in.TakeLinesRead());
  NoteInput(LocalInstant(start), static_cast<uint64_t>(lines_read));
  busy_until_ = start + config_.service_time.ns() * std::max<int64_t>(1, lines_read);
  // What it wrote within the free time leaves as if it had taken none.
  if (node.clock.silent_until >= free_until) busy_until_ = std::max(busy_until_, node.now());
  result.output_at = LocalInstant(busy_until_);
  int64_t next = cut_off ? node.now() : NextWake(node);
  if (!cut_off) next = std::min(next, NextLookAtYielders(node));
  if (node.network != nullptr) next = std::min(next, node.network->NextTimer());
  next = std::min(next, NextLookAtSharedFiles(node));
  if (spec_.command.has_value() && spec_.command->time_limit.has_value()) next = LimitCommand(next);
  if (next != kNever) result.wake_at = LocalInstant(std::max(next, busy_until_));
  result.lines = node.out.TakeLines();
  result.ends_runner_start = node.runner != nullptr && node.runner->has_just_ended();
  TakeFindings(&result);
  const bool ends = node.death.has_value() || node.stuck.has_value();
  const bool loses_power = node.death.has_value() && node.death->by_fault && disk_->loses_power();
  if (ends) result.wake_at = LocalInstant::Max();
  if (ends && node.code != nullptr) node.code->AtCrashPoint();
  if (ends && !loses_power) CloseSockets();
  if (node.network != nullptr) result.packets = node.network->TakePackets();
  result.reached = LocalInstant(node.now());
  if (ends) Release();
  if (loses_power) LoseUnsynced(result.reached.ns(), &result);
  return result;
}

std::vector<Packet> ProcessNode::Receive(LocalInstant now, std::vector<Packet> packets) {
  CHECK(state_ != nullptr);
  if (state_->network == nullptr) return Node::Receive(now, std::move(packets));
  RefreshPortGroups(*state_);
  state_->network->Receive(now.ns(), std::move(packets));
  return state_->network->TakePackets();
}

// A step has read so many lines.
void ProcessNode::NoteInput(LocalInstant now, uint64_t lines_read) {
  progress_.lines_read += lines_read;
  if (lines_read > 0) progress_.last_read = now;
  const uint64_t unread = state_->in.unread_lines();
  if (progress_.lines_unread == 0) progress_.unread_since = now;
  progress_.lines_unread = unread;
}

NodeProgress ProcessNode::progress() const {
  if (state_ == nullptr) return {};
  NodeProgress progress = progress_;
  progress.empty_polls = state_->clock.empty_polls();
  progress.listens = state_->listens;
  progress.sleeps = FirstThreadSleeps(*state_);
  for (const auto& thread : state_->threads) {
    const auto is_its = [&](const SignalTimer& timer) {
      return timer.process == thread->process && timer.deadline != kNever;
    };
    if (spec_.command.has_value() || !IsHeldUntilSignal(*thread)) continue;
    if (std::ranges::none_of(state_->signal_timers, is_its)) progress.spinning_thread = ThreadText(*thread);
  }
  progress.unfinished_line = state_->out.bytes().substr(0, kUnfinishedLineShown);
  return progress;
}

Inspection ProcessNode::Inspect(bool is_last) {
  if (state_ == nullptr) return {};
  const auto step = [&](int64_t time) {
    return state_ == nullptr ? StepResult() : Step(LocalInstant(time), {}, LocalInstant::Max());
  };
  return is_last ? InspectWithJava(*state_, step) : InspectNode(*state_);
}

void ProcessNode::DelayClockReads(Duration time) {
  if (state_ != nullptr) state_->clock.read_delay_us = static_cast<int32_t>(time.ns() / 1000);
}

void ProcessNode::SetRealTime(Duration ahead) {
  real_time_ = RealtimeStartOf(config_) + ahead.ns();
  if (state_ != nullptr) gyre::SetRealTime(*state_, real_time_);
}

Duration ProcessNode::real_time_ahead() const {
  return Duration((state_ == nullptr ? real_time_ : state_->clock.page->realtime) - RealtimeStartOf(config_));
}

// The processes die, and the kernel closes their sockets as it does on any machine: other nodes learn of it.
void ProcessNode::CloseSockets() {
  // Docker removes the DNS record of a container that has exited.
  if (spec_.container.has_value()) SetNameScope(index_, NameScope::kOutsideContainers);
  if (state_->network == nullptr) return;
  KillAll(*state_);
  state_->network->Collect();
}

// A step that writes more than the limit ends the node there, with exactly the limit's bytes.
void ProcessNode::LimitOutput() {
  NodeState& node = *state_;
  if (node.out.bytes().size() <= spec_.limits.output_bytes) return;
  node.out.Truncate(spec_.limits.output_bytes);
  node.Find("output-limit", "output-limit", {{"limit_mib", spec_.limits.output_bytes >> 20}}, true);
  node.stuck.reset();
  node.death = KilledByUs();
}

void ProcessNode::TakeFindings(StepResult* result) {
  NodeState& node = *state_;
  if (node.death.has_value() && !node.out.bytes().empty()) {
    // A line that we cut is not its fault.
    if (spec_.role == NodeRole::kClient && !node.out.bytes().starts_with("{\"")) {
      result->lines.emplace_back(node.out.bytes());  // a client may print anything
    } else if (!node.death->by_request) {
      Json facts = Json::ObjectOf({{"what", "partial-line"}, {"line", node.out.bytes().substr(0, 200)}});
      result->findings.push_back({"partial-line", std::move(facts), true});
    }
    node.out.Truncate(0);
  }
  if (const uint64_t dropped = node.err.TakeDropped(); dropped > 0 && !node.log_limit_reported) {
    node.log_limit_reported = true;
    node.Find("log-limit", "log-limit", {{"limit_mib", spec_.limits.output_bytes >> 20}, {"dropped", dropped}});
  }
  result->fault_requests = std::exchange(node.fault_requests, {});
  result->log = copy_.has_value() ? WithOriginalPaths(node.err.TakeBytes()) : node.err.TakeBytes();
  for (std::string& report : TakeSanitizerReports(node)) {
    result->sanitizer_reports.push_back(copy_.has_value() ? WithOriginalPaths(report) : std::move(report));
  }
  node.assertions.Read();
  result->assertions = node.assertions.TakeBytes();
  for (NodeFinding& finding : node.findings) result->findings.push_back(std::move(finding));
  node.findings.clear();
  result->death = node.death;
  if (result->death.has_value()) {
    result->test_reports = ReadTestReports(node);
    result->death->disk_failed = !result->death->by_request && disk_ != nullptr && disk_->has_struck();
  }
  if (node.stuck.has_value() && config_.interrupted != nullptr && *config_.interrupted != 0) {
    result->stuck = Json::ObjectOf({{"what", "still-running"}, {"thread", *node.stuck}});
  } else if (node.stuck.has_value()) {
    const SourceLine line = RecordStuckThread(node);
    result->stuck = Json::ObjectOf({{"what", "stuck"},
                                    {"thread", *node.stuck},
                                    {"limit_ns", config_.step_wall_limit.ns()},
                                    {"now_ns", node.now()}});
    if (!line.file.empty())
      result->stuck->Set("place", Concat(line.file.substr(line.file.rfind('/') + 1), ":", line.number));
    constexpr int64_t kSeveralClockReads = 8 * kTick;
    const int64_t advance = node.now() - node.clock.step_start;
    if (advance >= kSeveralClockReads) result->stuck->Set("advance_ns", advance);
  }
}

StepResult ProcessNode::Kill(LocalInstant now) {
  if (!std::exchange(is_power_cut_, false)) return End(now, false);
  const int64_t end = state_ == nullptr ? now.ns() : std::max(now.ns(), state_->now());
  if (state_ != nullptr) {
    NoteClosed(*state_);
  } else if (disk_ != nullptr) {
    disk_->CloseAll();
  }
  StepResult result = End(now, true);
  LoseUnsynced(end, &result);
  return result;
}

StepResult ProcessNode::End(LocalInstant now, bool loses_power) {
  StepResult result;
  result.output_at = now;
  DiscardIfFrozen();
  if (state_ == nullptr) return result;
  NodeState& node = *state_;
  SearchJitCode();
  CodeWatch::BeforeKill(node, nullptr, now.ns());
  if (!node.death.has_value()) node.death = KilledByUs();
  node.out.Drain();
  node.err.Drain();
  result.lines = node.out.TakeLines();
  node.out.Truncate(0);  // what it was about to say is not held against it
  TakeFindings(&result);
  if (!loses_power) {
    CloseSockets();
    if (node.network != nullptr) result.packets = node.network->TakePackets();
  }
  Release();
  return result;
}

void ProcessNode::SearchJitCode() {
  for (const auto& process : state_->processes) SearchBeforeEnd(*state_, *process);
}

void ProcessNode::Observe() {
  ProcessReport& report = observed_->report;
  const Digest digest = state_->calls.Get();
  if (state_->incarnation == 0) {
    report.call_digest = digest;
  } else {
    DigestStream all;
    for (const Digest& part : {report.call_digest, digest}) {
      all.Add(part.high);
      all.Add(part.low);
    }
    report.call_digest = all.Get();
  }
  report.connects.assign(state_->connects.begin(), state_->connects.end());
  report.unsupported.assign(state_->unsupported.begin(), state_->unsupported.end());
  if (state_->lines != nullptr) report.unpaused.merge(state_->lines->audit().Unpaused());
  report.has_threads |= state_->has_threads && IsServer(spec_);
  report.has_paused |= state_->has_paused;
  report.has_sanitizer |= state_->has_sanitizer;
  report.sanitizer_pids.append_range(state_->sanitizer_pids);
  report.stops += state_->stops;
  report.calls += state_->call_count;
  if (report.leak.is_null()) report.leak = state_->leak;
  report.call_log.insert(report.call_log.end(), state_->call_log.begin(), state_->call_log.end());
  observed_->opened.insert(state_->opened.begin(), state_->opened.end());
}

// The pids of a frozen node are stale, and may belong to other processes by now.
void ProcessNode::DiscardIfFrozen() {
  if (state_ != nullptr && state_->stub == 0) state_.reset();
}

void ProcessNode::Release() {
  DiscardIfFrozen();
  if (state_ == nullptr) return;
  Observe();
  KeepFiles();
  kept_ = KeepFileNumbers(*state_);
  volume_device_ = state_->volume_device;
  view_device_ = state_->view_device;
  KillAll(*state_);
  if (state_->stub != 0) {
    SpawnedNode spawned;
    spawned.stub = state_->stub;
    spawned.pid_namespace = state_->pid_namespace;
    Dispose(spawned);
  }
  state_.reset();
}

}  // namespace gyre
