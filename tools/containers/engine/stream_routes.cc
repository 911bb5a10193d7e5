// The endpoints that carry the input and output of processes: logs, attach and exec (routes.h).
#include <algorithm>

#include "absl/strings/numbers.h"
#include "sim/base/concat.h"
#include "sim/init/runtime_line.h"
#include "tools/containers/compose/container_user.h"
#include "tools/containers/engine/lifecycle.h"
#include "tools/containers/engine/routes.h"
#include "tools/containers/engine/wiring.h"

namespace gyre::docker {
namespace {

// As with Docker, a client has received the pending log lines by the time that an exec ends.
constexpr Duration kExecTime = Milliseconds(20);

const char* StreamTypeOf(const OutputReader& reader) {
  return reader.is_framed ? "application/vnd.docker.multiplexed-stream" : "application/vnd.docker.raw-stream";
}

OutputReader ReaderOf(const ApiRequest& request) {
  const HttpCall& call = *request.call;
  return {request.call,
          {call.Flag("stdout"), call.Flag("stderr")},
          !BoolField(request.container->request, "Tty"),
          call.Flag("timestamps")};
}

absl::Status GetLogs(const ApiRequest& request) {
  HttpCall& call = *request.call;
  DockerContainer& container = *request.container;
  const OutputReader reader = ReaderOf(request);
  if (!reader.wants[0] && !reader.wants[1]) {
    return absl::InvalidArgumentError("Bad parameters: you must choose at least one stream");
  }
  const int64_t since = ParseUnixTime(call.Query("since"));
  const int64_t until = ParseUnixTime(call.Query("until"));
  size_t first = 0;
  if (size_t tail = 0; absl::SimpleAtoi(call.Query("tail"), &tail) && tail < container.log.size()) {
    first = container.log.size() - tail;
  }
  call.BeginChunks(StreamTypeOf(reader));
  for (size_t i = first; i < container.log.size(); ++i) {
    const OutputLine& line = container.log[i];
    if (line.time >= since && (until == 0 || line.time <= until)) reader.Write(line);
  }
  if (!call.Flag("follow") || !container.is_running()) {
    call.End();
    return absl::OkStatus();
  }
  container.followers.push_back(reader);
  const Duration left(std::max<int64_t>(until - request.engine.RealTime(), 0));
  if (until != 0) request.engine.site->Later(left, [call = request.call] { call->End(); });
  return absl::OkStatus();
}

// The docker command sends input as soon as it has attached, which is before the container starts.
void SendInput(EngineState* engine, const std::weak_ptr<DockerContainer>& receiver, const WordList& words) {
  const ContainerPtr container = receiver.lock();
  if (container == nullptr) return;
  if (container->is_running()) return Lifecycle(engine, container).Tell(words);
  container->early_input.push_back(words);
}

void ConnectInput(const ApiRequest& request, const ContainerPtr& container, const std::string& process, bool closes) {
  request.call->on_input = [engine = &request.engine, receiver = std::weak_ptr(container), process,
                            closes](std::string_view bytes) {
    if (!bytes.empty()) return SendInput(engine, receiver, {"input", process, std::string(bytes)});
    if (closes) SendInput(engine, receiver, {"eof", process});
  };
}

absl::Status AttachToContainer(const ApiRequest& request) {
  HttpCall& call = *request.call;
  DockerContainer& container = *request.container;
  const OutputReader reader = ReaderOf(request);
  call.Hijack(StreamTypeOf(reader));
  for (size_t i = 0; call.Flag("logs") && i < container.log.size(); ++i) reader.Write(container.log[i]);
  if (!call.Flag("stream")) call.End();
  if (call.Flag("stream")) container.attached.push_back(reader);
  if (call.Flag("stdin")) {
    ConnectInput(request, request.container, kMainProcess, BoolField(container.request, "StdinOnce"));
  }
  return absl::OkStatus();
}

absl::Status CheckCanExec(const DockerContainer& container) {
  if (container.state == DockerContainer::State::kRunning) return absl::OkStatus();
  const char* const why = container.state == DockerContainer::State::kPaused ? "is paused"
                          : container.is_running() ? "is restarting, wait until the container is running"
                                                   : "is not running";
  return absl::FailedPreconditionError(Concat("container ", container.id, " ", why));
}

absl::Status CreateExec(const ApiRequest& request) {
  if (WordsField(request.body, "Cmd").empty()) return absl::InvalidArgumentError("No exec command specified");
  if (BoolField(request.body, "Privileged")) return absl::UnimplementedError("An exec cannot be privileged.");
  if (absl::Status status = CheckCanExec(*request.container); !status.ok()) return status;
  const std::string id = request.engine.NewId();
  request.engine.execs[id] = {request.container, request.body, "", std::nullopt};
  request.Respond(201, Json::ObjectOf({{"Id", id}}));
  return absl::OkStatus();
}

absl::StatusOr<DockerExec*> FindExec(const ApiRequest& request) {
  const auto found = request.engine.execs.find(request.name);
  if (found == request.engine.execs.end()) return absl::NotFoundError(Concat("No such exec instance: ", request.name));
  return &found->second;
}

absl::StatusOr<ProcessOptions> OptionsOf(const EngineState& engine, const DockerExec& exec) {
  const Container& settings = exec.container->settings();
  const std::string directory = TextField(exec.request, "WorkingDir");
  ProcessOptions options = {.command = WordsField(exec.request, "Cmd"),
                            .user = settings.user,
                            .directory = directory.empty() ? settings.directory : directory,
                            .variables = WordsField(exec.request, "Env"),
                            .has_terminal = BoolField(exec.request, "Tty"),
                            .has_input = BoolField(exec.request, "AttachStdin")};
  const std::string name = TextField(exec.request, "User");
  if (name.empty() || exec.container->is_ryuk()) return options;
  // The container may have added users. Its root is gone if it has just exited, which the engine learns later.
  const std::string root = engine.options.host->RootOfContainer(exec.container->node);
  if (root.empty()) return absl::FailedPreconditionError(Concat("container ", exec.container->id, " is not running"));
  const absl::StatusOr<User> user = compose::FindUser({root, {}}, name, {});
  if (!user.ok()) return absl::InvalidArgumentError(Concat("unable to find user: ", user.status().message()));
  options.user = *user;
  const Environment& env = exec.container->spec.program.env;
  if (std::ranges::count(env, std::pair<std::string, std::string>("HOME", settings.user.home)) > 0) {
    options.variables.insert(options.variables.begin(), Concat("HOME=", user->home));
  }
  return options;
}

bool HasUnreadBytes(const EngineState& engine, const HttpCall& call) {
  return std::ranges::any_of(SocketsOfTest(engine, "tcp"), [&](const TestSocket& socket) {
    return socket.state == TestSocket::kEstablished && socket.port == call.client_port &&
           socket.peer_port == kApiPort && socket.unread_bytes > 0;
  });
}

// docker-py loses the output that arrives before it has read the response's header. With Docker, the slow start of an
// exec hides that race. Here, a pause of the test would expose it.
void ReleaseOnceRead(EngineState* engine, const CallPtr& call, Duration wait) {
  engine->site->Later(wait, [=] {
    const bool is_unread = call->wants_upgrade && wait < Seconds(10) && HasUnreadBytes(*engine, *call);
    if (is_unread) return ReleaseOnceRead(engine, call, wait * 2);
    call->Release();
  });
}

absl::Status StartExec(const ApiRequest& request) {
  const absl::StatusOr<DockerExec*> found = FindExec(request);
  if (!found.ok()) return found.status();
  DockerExec* const exec = *found;
  if (!exec->process.empty()) return absl::FailedPreconditionError(Concat("exec ", request.name, " has already run"));
  if (absl::Status status = CheckCanExec(*exec->container); !status.ok()) return status;
  const absl::StatusOr<ProcessOptions> options = OptionsOf(request.engine, *exec);
  if (!options.ok()) return options.status();
  const OutputReader reader = {request.call,
                               {BoolField(exec->request, "AttachStdout"), BoolField(exec->request, "AttachStderr")},
                               !BoolField(request.body, "Tty")};
  if (BoolField(request.body, "Detach")) {
    request.call->Respond(200);
  } else {
    request.call->Hijack(StreamTypeOf(reader));
    request.call->Hold();
    ReleaseOnceRead(&request.engine, request.call, kExecTime);
  }
  const auto forward = [reader](int stream, const std::string& bytes) { reader.Write({0, stream, bytes}); };
  const auto finish = [exec, call = request.call](int status) {
    exec->exit_code = status;
    call->End();
  };
  exec->process = Lifecycle(&request.engine, exec->container).Run(*options, {forward, finish});
  if (options->has_input) ConnectInput(request, exec->container, exec->process, true);
  return absl::OkStatus();
}

absl::Status GetExec(const ApiRequest& request) {
  const absl::StatusOr<DockerExec*> found = FindExec(request);
  if (!found.ok()) return found.status();
  const DockerExec& exec = **found;
  const WordList command = WordsField(exec.request, "Cmd");
  const Json process = Json::ObjectOf({{"entrypoint", command[0]},
                                       {"arguments", ListOf({command.begin() + 1, command.end()})},
                                       {"tty", BoolField(exec.request, "Tty")},
                                       {"privileged", false}});
  request.Respond(200, Json::ObjectOf({{"ID", request.name},
                                       {"ContainerID", exec.container->id},
                                       {"Running", !exec.process.empty() && !exec.exit_code.has_value()},
                                       {"ExitCode", exec.exit_code.has_value() ? Json(*exec.exit_code) : Json()},
                                       {"ProcessConfig", process},
                                       {"OpenStdin", BoolField(exec.request, "AttachStdin")},
                                       {"OpenStdout", BoolField(exec.request, "AttachStdout")},
                                       {"OpenStderr", BoolField(exec.request, "AttachStderr")},
                                       {"CanRemove", false},
                                       {"Pid", 0}}));
  return absl::OkStatus();
}

absl::Status Resize(const ApiRequest& request, const ContainerPtr& container, const std::string& process) {
  Lifecycle(&request.engine, container).Tell({"resize", process, request.call->Query("h"), request.call->Query("w")});
  request.call->Respond(200);
  return absl::OkStatus();
}

absl::Status ResizeContainer(const ApiRequest& request) { return Resize(request, request.container, kMainProcess); }

absl::Status ResizeExec(const ApiRequest& request) {
  const absl::StatusOr<DockerExec*> exec = FindExec(request);
  return exec.ok() ? Resize(request, (*exec)->container, (*exec)->process) : exec.status();
}

}  // namespace

absl::Span<const ApiRoute> StreamRoutes() {
  static constexpr ApiRoute kRoutes[] = {
      {"GET", "/containers/*/logs", GetLogs},
      {"GET", "/exec/*/json", GetExec},
      {"POST", "/containers/*/attach", AttachToContainer},
      {"POST", "/containers/*/exec", CreateExec},
      {"POST", "/containers/*/resize", ResizeContainer},
      {"POST", "/exec/*/resize", ResizeExec},
      {"POST", "/exec/*/start", StartExec},
  };
  return kRoutes;
}

}  // namespace gyre::docker
