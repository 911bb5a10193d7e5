// WorkloadProgram: a user's workload, running outside the simulation, where it generates operations and checks
// histories. docs/reference/workload-programs.md has the protocol. Owns the process. One thread.
//
// Every error is a mistake in the workload. Its message has the program's last output, which is not escaped.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "checkers/serial/options.h"
#include "sim/base/json.h"
#include "sim/base/scoped_fd.h"
#include "sim/base/time.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

inline constexpr int kWorkloadProtocolVersion = 1;

// The response to `describe`.
struct WorkloadDescription {
  bool generates = false;
  bool invokes = false;
  bool has_model = false;
  bool has_model_lines = false;  // the program can report which lines of its model ran
  bool checks = false;
  bool checks_final = false;
  bool checks_events = false;
  Json initial;
  bool is_timed = false;
  bool keeps_clients = false;
  std::string checker;  // a built-in checker other than `serial`, or empty
  Json checker_options;
  Json::Array final_ops;
  std::vector<std::string> nodes;  // that clients use; empty: all
  std::optional<SerialOptions> serial = {};
  std::vector<std::string> event_kinds = {};     // empty: all
  std::vector<std::string> event_services = {};  // empty: all
  std::vector<std::string> required_labels = {};
  std::vector<std::string> files = {};  // the modules of a script, as far as its library knows them

  // `generate` and `step` must keep no state, but these checks may.
  bool has_own_check() const { return checks || checks_final || checks_events; }
  bool checks_history() const { return has_model || checks || checks_final || !checker.empty() || serial.has_value(); }
};

using LabelCounts = std::map<std::string, uint64_t>;

// The labels that a program has counted.
struct CountedLabels {
  // By the type of request. gyre also checks beginnings of a history, so a label has its highest count.
  std::map<std::string, LabelCounts> by_checks;
  // By operation, because gyre also generates operations that no client invokes.
  std::map<Json, LabelCounts, JsonLess> by_generate;
};

class WorkloadProgram {
 public:
  // Returns the value for a question of the program, such as {"draw": 3}.
  using Answerer = absl::FunctionRef<absl::StatusOr<Json>(const Json& question)>;

  // Starts `program` in `directory`, and reads its description. `limit` is the OwnTime for each response.
  // `before_exec` is called in the child process. `role` names the program in errors.
  static absl::StatusOr<std::unique_ptr<WorkloadProgram>> Start(const Program& program, const std::string& directory,
                                                                Duration limit,
                                                                const std::function<void()>& before_exec = {},
                                                                const char* role = "workload");
  ~WorkloadProgram();
  WorkloadProgram(const WorkloadProgram&) = delete;
  WorkloadProgram& operator=(const WorkloadProgram&) = delete;

  const WorkloadDescription& description() const { return description_; }
  const CountedLabels& labels() const { return labels_; }
  void ForgetLabels() {
    labels_ = {};
    last_check_ = {};
  }

  // A program exits after an exception in the user's code.
  absl::Status Restart();

  // Sends a request, answers the program's questions, and returns the field `field` of its response.
  absl::StatusOr<Json> Ask(const Json& request, std::string_view field, Answerer answer);
  absl::StatusOr<Json> Ask(const Json& request, std::string_view field);
  // Returns the violation, or null. The same history twice in a row costs only one request.
  absl::StatusOr<Json> CheckHistory(Json::Array history);
  // Returns the violation, or null. `events` is a JSON array, which is too large to build as a value.
  absl::StatusOr<Json> CheckEvents(std::string_view events);
  // After CheckEvents, the last MiB of what the program printed during that call. It is not escaped.
  const std::string& printed() const { return printed_; }

 private:
  WorkloadProgram(Duration limit, const char* role) : limit_(limit), role_(role) {}

  absl::Status Spawn(const Program& program, const std::string& directory, const std::function<void()>& before_exec);
  absl::Status Describe();
  // Reads what the program has printed so far.
  void ReadOutput();
  // Waits for poll(2) events of the socket, and reads the program's output meanwhile. Returns false after the limit.
  bool Await(int16_t events);
  void Send(const Json& message) { SendText(message.Dump() + "\n"); }
  void SendText(std::string_view text);
  absl::StatusOr<Json> AwaitResponse(const Json& request, std::string_view field, Answerer answer);
  absl::Status AddLabels(const Json& request, const Json& response);
  absl::StatusOr<Json> Receive(const Json& request);
  absl::Status Mistake(const Json& request, std::string_view what);

  void Stop();

  Duration limit_;
  const char* const role_;
  Program program_;
  std::string directory_;
  pid_t pid_ = 0;
  ScopedFd socket_;
  ScopedFd output_;      // a pipe with the program's stdout and stderr
  std::string printed_;  // the end of that output
  std::string received_;
  WorkloadDescription description_;
  CountedLabels labels_;
  std::pair<Json, Json> last_check_;  // the request and the violation
};

// The bound of the question {"draw": bound}, or an error for any other question.
absl::StatusOr<uint64_t> BoundOfDraw(const Json& question);

// Validates an operation that `source` returned: "generate" or "final".
absl::Status CheckUserOp(const Json& op, const WorkloadDescription& description, std::string_view source);

// The last lines of a program's output, indented, each after a newline.
std::string IndentedTail(std::string_view output);

}  // namespace gyre
