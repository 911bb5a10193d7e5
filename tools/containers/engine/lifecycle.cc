#include "tools/containers/engine/lifecycle.h"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "absl/strings/numbers.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/fault_plan.h"
#include "sim/faults/some_nodes.h"
#include "sim/history/journal.h"
#include "sim/init/runtime_line.h"
#include "tools/containers/engine/wiring.h"

namespace gyre::docker {
namespace {

using State = DockerContainer::State;

// Clients rely on a start taking time: they use its millisecond to tell the new log lines from the old ones.
constexpr Duration kStartTime = Milliseconds(100);
// Go's client inspects a container after its start, and fails if the container has already been removed.
constexpr Duration kAutoRemoveTime = Milliseconds(100);
// A container that still runs this long after its stop signal gets faults again. dockertest sets deadlines that way.
constexpr Duration kUsualStopTime = Seconds(1);
constexpr int kNotStartedStatus = 128;
constexpr int kKilledStatus = 137;
constexpr size_t kMaxLogBytes = 64 << 20;
constexpr size_t kMaxLogLineBytes = 16 << 10;  // Docker splits longer lines too
constexpr char kOutage[] = "outage";           // the subject of a stop or a kill

int64_t NumberAt(const WordList& words, size_t index) {
  int64_t number = 0;
  return absl::SimpleAtoi(words[index], &number) ? number : 0;
}

// The docker command derives its exit status from these words.
absl::Status ExecError(const std::string& program, int error) {
  const bool is_on_path = program.find('/') == std::string::npos;
  const std::string why = error == EACCES   ? "permission denied"
                          : error != ENOENT ? std::strerror(error)
                          : is_on_path      ? "executable file not found in $PATH"
                                            : Concat("stat ", program, ": no such file or directory");
  return absl::InvalidArgumentError(Concat("unable to start container process: exec: \"", program, "\": ", why));
}

// Without --init, Docker makes the program process 1, which ignores a signal that it does not handle.
WordList SignalWords(const DockerContainer& container, uint32_t signal) {
  const bool is_forced = signal == SIGKILL || signal == SIGSTOP || signal == SIGCONT ||
                         BoolField(Field(container.request, "HostConfig"), "Init");
  return {is_forced ? "signal" : "signal-if-handled", kMainProcess, Concat(signal)};
}

void CallAll(std::vector<std::function<void()>>* callbacks) {
  for (const auto& callback : std::exchange(*callbacks, {})) callback();
}

}  // namespace

absl::Status Lifecycle::Boot() const {
  if (container_->is_booted) return absl::OkStatus();
  if (const absl::Status booted = engine_->site->Boot(container_->node); !booted.ok()) {
    return absl::ResourceExhaustedError(Concat(booted.message(), "."));
  }
  container_->is_booted = true;
  return absl::OkStatus();
}

void Lifecycle::Tell(const WordList& words) const {
  if (!container_->is_ryuk()) engine_->site->Write(container_->node, RuntimeLine(words));
}

void Lifecycle::Start(std::function<void(absl::Status)> done) const {
  DockerContainer& container = *container_;
  if (container.on_started) return done(absl::FailedPreconditionError("container is already starting"));
  if (absl::Status assigned = AssignPorts(engine_, &container); !assigned.ok()) {
    container.error = std::string(assigned.message());
    container.exit_code = kNotStartedStatus;
    return done(assigned);
  }
  container.on_started = std::move(done);
  const Json& policy = Field(Field(container.request, "HostConfig"), "RestartPolicy");
  container.restart = RestartPolicy(Concat(TextField(policy, "Name"), ":", IntField(policy, "MaximumRetryCount")));
  if (container.is_ryuk()) {
    OnStarted(0);
    return AddToLog(1, "level=INFO msg=Started! gyre needs no cleanup, so this container does nothing.\n");
  }
  engine_->site->Later(kStartTime + engine_->site->StartDelay(container.node), [self = *this] {
    if (self.container_->on_started) self.Launch();
  });
}

void Lifecycle::Launch() const {
  if (const absl::Status booted = Boot(); !booted.ok()) return OnStartFailed(booted);
  const DockerContainer& container = *container_;
  WordList command = container.spec.program.args;
  command.insert(command.begin(), container.spec.program.bin);
  SendRun(kMainProcess, {.command = std::move(command),
                         .user = container.settings().user,
                         .directory = container.settings().directory,
                         .has_terminal = BoolField(container.request, "Tty"),
                         .has_input = BoolField(container.request, "OpenStdin")});
}

void Lifecycle::SendRun(const std::string& id, const ProcessOptions& options) const {
  WordList words = {"run",
                    id,
                    Concat(options.has_terminal ? "t" : "", options.has_input ? "i" : ""),
                    UserWord(options.user),
                    options.directory,
                    Concat(options.variables.size() + (options.has_terminal ? 1 : 0))};
  if (options.has_terminal) words.emplace_back("TERM=xterm");
  words.insert(words.end(), options.variables.begin(), options.variables.end());
  words.insert(words.end(), options.command.begin(), options.command.end());
  Tell(words);
}

std::string Lifecycle::Run(const ProcessOptions& options, SideProcess process) const {
  std::string id = Concat(++engine_->ids);
  if (container_->is_ryuk()) {
    engine_->site->Later({}, [on_exit = process.on_exit] { on_exit(126); });  // its image has no shell
    return id;
  }
  container_->processes[id] = std::move(process);
  SendRun(id, options);
  return id;
}

void Lifecycle::OnStarted(int pid) const {
  DockerContainer& container = *container_;
  container.state = State::kRunning;
  container.was_signalled = false;
  container.pid = pid;
  container.exit_code = 0;
  container.error.clear();
  container.started_at = engine_->RealTime();
  ++container.runs;
  Rewire(engine_);
  WatchHealth(engine_, container_);
  EndFault(kOutage, "started");
  for (const WordList& words : std::exchange(container.early_input, {})) Tell(words);
  if (container.on_started) std::exchange(container.on_started, nullptr)(absl::OkStatus());
}

void Lifecycle::OnStartFailed(const absl::Status& error) const {
  DockerContainer& container = *container_;
  container.error = std::string(error.message());
  container.exit_code = 127;
  if (container.on_started) std::exchange(container.on_started, nullptr)(error);
  if (container.state == State::kRestarting) container.state = State::kExited;
  for (const OutputReader& reader : std::exchange(container.attached, {})) reader.call->End();
  if (BoolField(Field(container.request, "HostConfig"), "AutoRemove")) Remove();
}

Fault Lifecycle::FaultOfNode(const char* f) const {
  return {.at = {}, .f = f, .kind = "one", .details = Json::ObjectOf({{kNodes, ListOf({container_->spec.name})}})};
}

void Lifecycle::BeginFault(const std::string& subject, Fault fault, const char* outcome) const {
  if (container_->is_ryuk() || container_->open_faults.contains(subject)) return;
  fault.id = Concat(container_->spec.name, " ", subject);
  engine_->site->RecordFault(fault, container_->spec.name, outcome);
  container_->open_faults[subject] = std::move(fault);
}

void Lifecycle::EndFault(const std::string& subject, const char* outcome) const {
  const auto open = container_->open_faults.extract(subject);
  if (open.empty()) return;
  engine_->site->RecordFault(EndOf(NemesisOf(open.mapped()), {}, open.mapped().id), container_->spec.name, outcome);
}

void Lifecycle::SetPaused(bool is_paused) const {
  container_->state = is_paused ? State::kPaused : State::kRunning;
  if (container_->is_ryuk()) return;
  if (is_paused) BeginFault(act_name::kPause, FaultOfNode(act_name::kPause), "paused");
  if (!is_paused) EndFault(act_name::kPause, "resumed");
  engine_->site->Freeze(container_->node, is_paused);
}

void Lifecycle::Stop(uint32_t signal, std::optional<Duration> grace, std::function<void()> done) const {
  CHECK(container_->is_running());
  DockerContainer& container = *container_;
  container.is_stopping = true;
  container.on_exit.push_back(std::move(done));
  BeginFault(kOutage, FaultOfNode(act_name::kStop), "stopping");
  if (container.is_ryuk() || container.state == State::kRestarting || grace == Duration()) return Kill(kDeathByStop);
  if (container.state == State::kPaused) SetPaused(false);
  Tell(SignalWords(*container_, signal));
  engine_->site->Later(kUsualStopTime, [self = *this, exits = container.exits] {
    if (self.container_->exits == exits) self.container_->outlives_stop = true;
  });
  if (!grace.has_value()) return;
  engine_->site->Later(*grace, [self = *this, exits = container.exits] {
    if (self.container_->exits == exits && self.container_->is_running()) self.Kill(kDeathByStop);
  });
}

void Lifecycle::Signal(uint32_t signal) const {
  container_->was_signalled = true;
  if (signal != SIGKILL) return Tell(SignalWords(*container_, signal));
  BeginFault(kOutage, FaultOfNode(act_name::kKill), "killed");
  Kill(kDeathByKill);
}

void Lifecycle::Kill(const std::string& death) const {
  container_->is_stopping = true;
  if (!container_->is_ryuk()) engine_->site->Halt(container_->node, death);
  OnExit(kKilledStatus);
}

void Lifecycle::Remove() const {
  DockerContainer& container = *container_;
  if (container.state == State::kRemoved) return;
  const bool was_running = container.is_running();
  container.state = State::kRemoved;
  std::erase(engine_->containers, container_);
  if (!container.is_ryuk()) engine_->site->Halt(container.node, kContainerRemoved);
  EndRun(was_running ? kKilledStatus : container.exit_code);
  while (!container.open_faults.empty()) {
    EndFault(std::string(container.open_faults.begin()->first), kContainerRemoved);
  }
  if (!container.is_ryuk()) {
    engine_->site->Remove(container.node);
    engine_->options.host->RemoveContainer(container.node);
  }
  container.log.clear();
  Rewire(engine_);
  CallAll(&container.on_exit);
  CallAll(&container.on_removed);
}

// Ends everything that depends on the running init.
void Lifecycle::EndRun(int status) const {
  DockerContainer& container = *container_;
  container.is_booted = false;
  container.pid = 0;
  container.exit_code = status;
  container.finished_at = engine_->RealTime();
  ++container.runs;
  if (!container.health.status.empty()) container.health.status = "unhealthy";
  for (const int stream : {1, 2}) AddToLog(stream, std::exchange(container.partial_lines[stream - 1], {}));
  for (const OutputReader& reader : std::exchange(container.followers, {})) reader.call->End();
  for (const OutputReader& reader : std::exchange(container.attached, {})) reader.call->End();
  for (const auto& [id, process] : std::exchange(container.processes, {})) process.on_exit(kKilledStatus);
  for (const auto& [id, transfer] : std::exchange(container.transfers, {})) transfer.on_done({}, ESRCH, "");
  if (container.on_started) {
    std::exchange(container.on_started, nullptr)(absl::FailedPreconditionError("the container ended while it started"));
  }
}

void Lifecycle::OnExit(int status) const {
  DockerContainer& container = *container_;
  ++container.exits;
  container.outlives_stop = false;
  EndRun(status);
  EndFault(act_name::kPause, "killed");
  const int64_t run_ms = (container.finished_at - container.started_at) / Milliseconds(1).ns();
  const std::optional<int64_t> delay_ms =
      std::exchange(container.is_stopping, false) ? std::nullopt : container.restart.OnExit(status, run_ms);
  const bool restarts = delay_ms.has_value();
  container.state = restarts ? State::kRestarting : State::kExited;
  Rewire(engine_);
  if (restarts) {
    engine_->site->Later(Milliseconds(*delay_ms), [self = *this, runs = container.runs] {
      if (self.container_->runs == runs) self.Launch();
    });
  }
  CallAll(&container.on_exit);  // `docker restart` starts it again here
  const bool removes = BoolField(Field(container.request, "HostConfig"), "AutoRemove");
  if (!removes || restarts) return;
  engine_->site->Later(kAutoRemoveTime, [self = *this, runs = container.runs] {
    if (self.container_->runs == runs && !self.container_->on_started) self.Remove();
  });
}

void Lifecycle::OnEnd(ContainerEnd end) const {
  DockerContainer& container = *container_;
  if (end.is_by_fault && container.is_running() && (!container.is_stopping || container.outlives_stop)) {
    EndRun(end.status);
    container.state = State::kRestarting;
    return;
  }
  engine_->site->Halt(container.node, "");
  if (!container.is_running()) return EndRun(container.exit_code);
  // Only the test decides the verdict, because some containers are meant to fail. But a test may not notice a crash.
  if (end.status != 0 && !container.is_stopping && !container.was_signalled) {
    engine_->Note(
        Concat("The container ", container.spec.name, " exited with ", end.status, " without being stopped."));
  }
  OnExit(end.status);
}

void Lifecycle::OnRevived() const {
  if (container_->is_booted) EndRun(kKilledStatus);  // the fault has ended in the instant in which it began
  container_->is_booted = true;
  if (!container_->is_running()) return;
  container_->state = State::kRestarting;
  Launch();
}

void Lifecycle::AddToLog(int stream, std::string text) const {
  if (text.empty()) return;
  DockerContainer& container = *container_;
  container.log_bytes += text.size();
  container.log.push_back({engine_->RealTime(), stream, std::move(text)});
  for (const OutputReader& reader : container.followers) reader.Write(container.log.back());
  for (; container.log_bytes > kMaxLogBytes; container.log.pop_front()) {
    container.log_bytes -= container.log.front().text.size();
    engine_->Note(Concat("The log of ", container.spec.name, " keeps only its last ", kMaxLogBytes >> 20, " MiB."));
  }
}

void Lifecycle::OnOutput(int stream, const std::string& bytes) const {
  DockerContainer& container = *container_;
  engine_->site->Log(container.node, bytes);
  std::erase_if(container.followers, [](const OutputReader& reader) { return !reader.call->is_open(); });
  for (const OutputReader& reader : container.attached) reader.Write({0, stream, bytes});
  std::string& line = container.partial_lines[stream - 1];
  for (const char c : bytes) {
    line += c;
    if (c == '\n' || line.size() == kMaxLogLineBytes) AddToLog(stream, std::exchange(line, {}));
  }
}

// A program in the container can write to the init's stdout through /proc, so a line may be malformed.
void Lifecycle::OnWords(WordList words) const {
  constexpr size_t kMaxWords = 9;
  words.resize(kMaxWords);
  DockerContainer& container = *container_;
  const std::string& verb = words[0];
  const int number = static_cast<int>(NumberAt(words, 2));
  const int stream = number == 2 ? 2 : 1;
  if (words[1] == kMainProcess) {
    if (verb == "started") OnStarted(number);
    if (verb == "failed") OnStartFailed(ExecError(container.spec.program.bin, number));
    if (verb == "out") OnOutput(stream, words[3]);
  } else if (const auto process = container.processes.find(words[1]); process != container.processes.end()) {
    if (verb == "out") process->second.on_output(stream, words[3]);
    if (verb == "exit" || verb == "failed")
      container.processes.extract(process).mapped().on_exit(verb == "exit" ? number : 126);
  } else if (const auto transfer = container.transfers.find(words[1]); transfer != container.transfers.end()) {
    if (verb == "entry") {
      transfer->second.files.push_back({words[2][0], NumberAt(words, 3), NumberAt(words, 4), NumberAt(words, 5),
                                        NumberAt(words, 6), words[7], std::move(words[8])});
    } else if (verb == "done") {
      FileTransfer done = std::move(container.transfers.extract(transfer).mapped());
      done.on_done(std::move(done.files), number, words[3]);
    }
  }
}

}  // namespace gyre::docker
