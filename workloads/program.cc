#include "workloads/program.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "checkers/witness.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "workloads/own_time.h"

namespace gyre {
namespace {

constexpr int kProtocolDescriptor = 3;
constexpr size_t kPipeBytes = 64 << 10;
constexpr size_t kShownOutputBytes = 3000;
constexpr size_t kKeptOutputBytes = 1 << 20;
constexpr size_t kMaxResponseBytes = 64u << 20;
constexpr uint64_t kMaxQuestions = 100'000;  // for one request
constexpr size_t kMaxLabelBytes = 200;
constexpr size_t kEventBytesPerLimit = 16u << 20;  // each such part of the events extends the time limit once more

// Older copies of the libraries reject a `check_events` without "has_events".
Json DescribeRequest() { return Json::ObjectOf({{"type", "describe"}, {"has_events", true}}); }

pid_t StartWorkload(const Program& program, const std::string& directory, int socket, int output,
                    const std::function<void()>& before_exec) {
  std::vector<std::string> words = program.interpreter;
  words.push_back(program.bin);
  words.insert(words.end(), program.args.begin(), program.args.end());
  // Python must iterate over sets in the same order in every run, must leave the user's directory as it is, and must
  // not hold back what a check prints.
  std::vector<std::string> variables = {Concat("GYRE_WORKLOAD_FD=", kProtocolDescriptor), "PYTHONDONTWRITEBYTECODE=1",
                                        "PYTHONHASHSEED=0", "PYTHONUNBUFFERED=1"};
  for (const auto& [name, value] : program.env) {
    if (name != "PYTHONHASHSEED") variables.push_back(Concat(name, "=", value));
  }
  return StartChild(std::move(words), {.fds = {kNullFd, output, output, socket},
                                       .directory = directory,
                                       .environment = std::move(variables),
                                       .has_own_group = true,  // Ctrl-C ends the run, which is then still checked
                                       .orphan_signal = SIGKILL,
                                       .before_exec = before_exec});
}

absl::Status BadDescription(std::string_view field, std::string_view expected, const Json& value,
                            const char* role = "workload") {
  return absl::InvalidArgumentError(
      Concat("The ", role, "'s ", field, " must be ", expected, ", but is ", Quoted(value), "."));
}

bool IsListOfStrings(const Json& list) {
  return list.is_array() &&
         std::all_of(list.AsArray().begin(), list.AsArray().end(), [](const Json& each) { return each.is_string(); });
}

// Unlike the other checkers, it takes the operations in the user's own form.
absl::Status ReadSerialChecker(WorkloadDescription* description) {
  absl::StatusOr<SerialOptions> options = ReadSerialOptions(description->checker_options);
  if (!options.ok()) return options.status();
  description->checker.clear();
  description->serial = *std::move(options);
  absl::Status status;
  for (const Json& op : description->serial->observe) status.Update(CheckUserOp(op, *description, "option observe"));
  return status;
}

}  // namespace

std::string IndentedTail(std::string_view output) {
  if (output.size() >= kShownOutputBytes) {
    output.remove_prefix(output.size() - kShownOutputBytes);
    output.remove_prefix(output.find('\n') + 1);
  }
  const std::string lines(absl::StripTrailingAsciiWhitespace(ToAbsl(output)));
  return lines.empty() ? "" : absl::StrReplaceAll(Concat("\n", lines), {{"\n", "\n    "}});
}

absl::StatusOr<uint64_t> BoundOfDraw(const Json& question) {
  const Json* bound = question.Find("draw");
  if (bound != nullptr && bound->is_int() && bound->AsInt() > 0) return bound->AsUint();
  if (bound != nullptr) {
    return absl::InvalidArgumentError(Concat("The workload drew one of ", Quoted(*bound),
                                             " values. A draw needs a whole number of values, from 1 to 2^63 - 1."));
  }
  return absl::InvalidArgumentError(Concat("The workload sent ", Quoted(question), ", which is not allowed here."));
}

absl::Status CheckUserOp(const Json& op, const WorkloadDescription& description, std::string_view source) {
  const auto wrong = [&](std::string_view why) {
    return absl::InvalidArgumentError(Concat("The workload's ", source, " gave ", Quoted(op), ". ", why));
  };
  const Json* f = op.Find("f");
  const auto is_allowed = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '_' || c == '-';
  };
  if (f == nullptr || !f->is_string() || f->AsString().empty() ||
      !std::all_of(f->AsString().begin(), f->AsString().end(), is_allowed)) {
    return wrong(R"(An operation is an object whose "f" is a name of letters, digits, '_' and '-': {"f": "read"}.)");
  }
  for (const auto& [name, value] : op.AsObject()) {
    for (const std::string_view reserved : {"client", "error", "final", "index", "node", "outcome", "result", "time"}) {
      if (name == reserved) return wrong(Concat("gyre sets the field \"", name, "\" itself. Choose another name."));
    }
    if (!description.checker.empty() && name != "f" && name != "value") {
      return wrong(R"(With a built-in checker, an operation has only the fields "f" and "value".)");
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<WorkloadProgram>> WorkloadProgram::Start(const Program& program,
                                                                        const std::string& directory, Duration limit,
                                                                        const std::function<void()>& before_exec,
                                                                        const char* role) {
  std::unique_ptr<WorkloadProgram> started(new WorkloadProgram(limit, role));
  started->program_ = program;
  started->directory_ = directory;
  absl::Status status = started->Spawn(program, directory, before_exec);
  if (status.ok()) status = started->Describe();
  if (!status.ok()) return status;
  return started;
}

WorkloadProgram::~WorkloadProgram() { Stop(); }

void WorkloadProgram::Stop() {
  if (pid_ <= 0) return;
  kill(-pid_, SIGKILL);
  WaitForChild(std::exchange(pid_, 0));
}

absl::Status WorkloadProgram::Restart() {
  Stop();
  printed_.clear();
  received_.clear();
  last_check_ = {};
  const absl::Status status = Spawn(program_, directory_, {});
  return status.ok() ? Ask(DescribeRequest(), "workload").status() : status;
}

absl::Status WorkloadProgram::Spawn(const Program& program, const std::string& directory,
                                    const std::function<void()>& before_exec) {
  int ends[2] = {-1, -1};
  int pipe[2] = {-1, -1};
  const bool can_talk = pipe2(pipe, O_CLOEXEC) == 0 && fcntl(pipe[0], F_SETFL, O_NONBLOCK) == 0 &&
                        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0;
  output_ = ScopedFd(pipe[0]);
  socket_ = ScopedFd(ends[0]);
  const ScopedFd written_end(pipe[1]);
  const ScopedFd other_end(ends[1]);
  if (!can_talk || (pid_ = StartWorkload(program, directory, other_end.get(), written_end.get(), before_exec)) < 0) {
    return absl::ResourceExhaustedError(Concat("Cannot start the workload: ", std::strerror(errno), "."));
  }
  return absl::OkStatus();
}

absl::Status WorkloadProgram::Describe() {
  const absl::StatusOr<Json> json = Ask(DescribeRequest(), "workload");
  if (!json.ok()) return json.status();
  const auto field = [&](std::string_view name, const Json& otherwise) {
    const Json* value = json->Find(name);
    return value == nullptr || value->is_null() ? otherwise : *value;
  };
  if (const Json version = field("version", {}); version != Json(kWorkloadProtocolVersion)) {
    if (!version.is_int()) return BadDescription("protocol version", Concat(kWorkloadProtocolVersion), version);
    return absl::InvalidArgumentError(Concat("The workload's library uses protocol version ", version.Dump(),
                                             ", but this gyre uses version ", kWorkloadProtocolVersion, ". Update ",
                                             version.AsInt() > kWorkloadProtocolVersion ? "gyre." : "the library."));
  }
  const Json methods = field("methods", Json::Array());
  const Json checker = field("checker", "");
  const Json options = field("checker_options", Json::Object());
  const Json final_ops = field("final", Json::Array());
  if (!IsListOfStrings(methods)) return BadDescription("methods", "a list of names", methods);
  if (!checker.is_string()) return BadDescription("checker", "a name", checker);
  if (!options.is_object()) return BadDescription("checker_options", "an object", options);
  if (!final_ops.is_array()) return BadDescription("final", "a list of operations", final_ops);
  const auto has = [&](const char* name) {
    return std::count(methods.AsArray().begin(), methods.AsArray().end(), Json(name)) > 0;
  };
  description_ = {.generates = has("generate"),
                  .invokes = has("invoke"),
                  .has_model = has("step"),
                  .has_model_lines = has("model_lines"),
                  .checks = has("check"),
                  .checks_final = has("check_final"),
                  .initial = field("initial", {}),
                  .is_timed = field("timed", false) == Json(true),
                  .keeps_clients = field("keep_clients", false) == Json(true),
                  .checker = checker.AsString(),
                  .checker_options = options,
                  .final_ops = final_ops.AsArray(),
                  .nodes = {}};
  description_.checks_events = has("check_events");
  for (const auto& [name, names] : {std::pair("nodes", &description_.nodes),
                                    {"event_kinds", &description_.event_kinds},
                                    {"event_services", &description_.event_services},
                                    {"required_labels", &description_.required_labels},
                                    {"files", &description_.files}}) {
    const Json list = field(name, Json::Array());
    if (!IsListOfStrings(list)) return BadDescription(name, "a list of names", list, role_);
    for (const Json& each : list.AsArray()) names->push_back(each.AsString());
  }
  absl::Status status = checker == Json(kSerialChecker) ? ReadSerialChecker(&description_) : absl::OkStatus();
  for (const Json& op : description_.final_ops) status.Update(CheckUserOp(op, description_, "final"));
  return status;
}

void WorkloadProgram::ReadOutput() {
  char bytes[kPipeBytes];
  const ssize_t count = read(output_.get(), bytes, sizeof bytes);
  if (count == 0) output_.Reset();
  if (count > 0) printed_.append(bytes, static_cast<size_t>(count));
  printed_.erase(0, printed_.size() - std::min(printed_.size(), kKeptOutputBytes));
}

bool WorkloadProgram::Await(int16_t events) {
  for (OwnTime time(pid_); limit_ == Duration() || time.Elapsed() < limit_;) {
    pollfd polled[] = {{socket_.get(), events, 0}, {output_.get(), POLLIN, 0}};
    poll(polled, 2, OwnTime::kSampleMs);
    if (polled[1].revents != 0) ReadOutput();
    if (polled[0].revents != 0) return true;
  }
  return false;
}

// The next Receive notices a program that has exited or hangs.
void WorkloadProgram::SendText(std::string_view text) {
  for (size_t sent = 0; sent < text.size();) {
    const ssize_t count = send(socket_.get(), text.data() + sent, text.size() - sent, MSG_NOSIGNAL | MSG_DONTWAIT);
    if (count < 0 && (errno != EAGAIN || !Await(POLLOUT))) return;
    if (count > 0) sent += static_cast<size_t>(count);
  }
}

absl::StatusOr<Json> WorkloadProgram::Receive(const Json& request) {
  size_t end = received_.find('\n');
  while (end == std::string::npos) {
    if (received_.size() > kMaxResponseBytes) return Mistake(request, "sent a line of more than 64 MiB");
    if (!Await(POLLIN)) {
      return Mistake(request, Concat("exceeded the --step-wall-limit of ", ToString(limit_)));
    }
    char bytes[16384];
    const ssize_t count = read(socket_.get(), bytes, sizeof bytes);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return Mistake(request, "exited");
    received_.append(bytes, static_cast<size_t>(count));
    end = received_.find('\n', received_.size() - static_cast<size_t>(count));
  }
  absl::StatusOr<Json> message = ParseJson(std::string_view(received_).substr(0, end));
  received_.erase(0, end + 1);
  if (message.ok()) return message;
  return Mistake(request, Concat("sent invalid JSON (", ToStd(message.status().message()), ")"));
}

absl::Status WorkloadProgram::Mistake(const Json& request, std::string_view what) {
  ReadOutput();
  const std::string& type = request.Find("type")->AsString();
  std::string where = type == "describe" ? "at startup" : Concat("in ", type);
  if (type == "step") {
    where +=
        Concat(", with the state ", Quoted(*request.Find("state")), " and the operation ", Quoted(*request.Find("op")));
  }
  const std::string tail = IndentedTail(printed_);
  const char* const hint = type == "describe" ? ". A workload program must call its library's main function." : ".";
  return absl::InvalidArgumentError(Concat("The ", role_, " ", what, " ", where, tail.empty() ? hint : ":", tail));
}

absl::Status WorkloadProgram::AddLabels(const Json& request, const Json& response) {
  const Json* labels = response.Find("labels");
  if (labels == nullptr || *labels == Json(Json::Array())) return absl::OkStatus();
  const std::string& type = request.Find("type")->AsString();
  if (type != "generate" && !type.starts_with("check")) {
    return absl::InvalidArgumentError(
        Concat("The ", role_, " counted a label ",
               type == "step" ? "in step, which also runs for orders that did not happen" : "at startup",
               ". Count it in generate or in a check."));
  }
  const auto is_long = [](const Json& label) { return label.AsString().size() > kMaxLabelBytes; };
  if (!IsListOfStrings(*labels) || std::ranges::any_of(labels->AsArray(), is_long)) {
    return absl::InvalidArgumentError(Concat("The ", role_, " counted the labels ", Quoted(*labels), " in ", type,
                                             ". A label is a text of up to ", kMaxLabelBytes, " bytes."));
  }
  LabelCounts& known = type == "generate" ? labels_.by_generate[*response.Find("op")] : labels_.by_checks[type];
  for (const Json& label : labels->AsArray()) {
    const int64_t count = std::max<int64_t>(response.Field("counts").IntField(label.AsString()), 1);
    known[label.AsString()] = std::max(known[label.AsString()], static_cast<uint64_t>(count));
  }
  return absl::OkStatus();
}

absl::StatusOr<Json> WorkloadProgram::CheckHistory(Json::Array history) {
  Json request = Json::ObjectOf({{"type", "check"}});
  request.Set("history", std::move(history));
  if (request == last_check_.first) return last_check_.second;
  absl::StatusOr<Json> violation = Ask(request, "violation");
  if (violation.ok()) last_check_ = {std::move(request), *violation};
  return violation;
}

absl::StatusOr<Json> WorkloadProgram::CheckEvents(std::string_view events) {
  const Json request = Json::ObjectOf({{"type", "check_events"}});
  const auto parts = static_cast<int64_t>(1 + events.size() / kEventBytesPerLimit);
  const Duration usual = std::exchange(limit_, limit_ * parts);
  ReadOutput();
  printed_.clear();
  for (const std::string_view part : {std::string_view(R"({"type":"check_events","events":)"), events, {"}\n"}}) {
    SendText(part);
  }
  absl::StatusOr<Json> violation = AwaitResponse(request, "violation", [&](const Json& message) {
    return absl::StatusOr<Json>(Mistake(request, Concat("sent ", Quoted(message))));
  });
  limit_ = usual;
  ReadOutput();
  return violation;
}

absl::StatusOr<Json> WorkloadProgram::Ask(const Json& request, std::string_view field, Answerer answer) {
  Send(request);
  return AwaitResponse(request, field, answer);
}

absl::StatusOr<Json> WorkloadProgram::AwaitResponse(const Json& request, std::string_view field, Answerer answer) {
  for (uint64_t i = 0; i < kMaxQuestions; ++i) {
    absl::StatusOr<Json> message = Receive(request);
    if (!message.ok()) return message;
    if (message->Find(field) != nullptr) {
      if (absl::Status status = AddLabels(request, *message); !status.ok()) return status;
      return message->Take(field);
    }
    absl::StatusOr<Json> value = answer(*message);
    if (!value.ok()) return value;
    Send(Json::ObjectOf({{"value", *std::move(value)}}));
  }
  return Mistake(request, Concat("made more than ", kMaxQuestions, " draws"));
}

absl::StatusOr<Json> WorkloadProgram::Ask(const Json& request, std::string_view field) {
  return Ask(request, field, [&](const Json& message) -> absl::StatusOr<Json> {
    return Mistake(request, Concat("sent ", Quoted(message), " without the field \"", field, "\""));
  });
}

}  // namespace gyre
