#include "workloads/repeated_test.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "checkers/commands.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/test_output/error_line.h"
#include "sim/test_output/test_failure.h"

namespace gyre::commands {
namespace {

// The second run shows a test that cannot be repeated, which would otherwise look like a system that never recovers.
constexpr uint64_t kRunsBeforeFaults = 2;
// A test costs far more CPU time than virtual time, so a fast test does not run back to back.
constexpr int64_t kMostRunsDuringFaults = 20;
constexpr Duration kShortestTimeout = Seconds(30);
constexpr int64_t kTimeoutFactor = 4;  // times the length of a run without faults
constexpr Duration kLongestRunWithoutFaults = Seconds(600);

// Shared by the generators and the clients.
struct TestState {
  uint64_t started = 0;
  bool failed_before_faults = false;
  Duration usual_length;

  bool is_before_faults() const { return started <= kRunsBeforeFaults; }
};

// Emits one run at a time.
class TestGenerator : public Generator {
 public:
  TestGenerator(std::string path, Json name, uint64_t runs, Duration gap, std::shared_ptr<TestState> state)
      : path_(std::move(path)), name_(std::move(name)), runs_(runs), gap_(gap), state_(std::move(state)) {}

  Generated Next(const GeneratorContext& context) override {
    if (index_ == runs_ || state_->failed_before_faults) return Exhausted{};
    if (context.free_threads.size() < context.all_threads.size()) return Pending{};
    return Emit{std::max(context.now, last_ + gap_), context.all_threads.front(), "run", name_, false, path_, index_};
  }

  void Taken(const GeneratorContext& context, const Emit&) override {
    ++index_;
    ++state_->started;
    last_ = context.now;
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t) override {
    if (op.type == OpType::kInvoke || !state_->is_before_faults()) return;
    state_->usual_length = std::max(state_->usual_length, context.now - last_);
    state_->failed_before_faults = !HasPassed(op);
  }

  GeneratorPtr Clone(std::string) const override { CHECK_THAT(false, "a repeated test cannot be cloned"); }

 private:
  const std::string path_;
  const Json name_;
  const uint64_t runs_;
  const Duration gap_;  // between the starts of two runs
  const std::shared_ptr<TestState> state_;
  uint64_t index_ = 0;
  Instant last_;
};

class TestClient : public Client {
 public:
  explicit TestClient(std::shared_ptr<const TestState> state) : state_(std::move(state)) {}

  ClientAction Invoke(const Op&) override {
    Json request = Json::ObjectOf({{"type", "run"}, {"command", 0}, {"random", state_->started}});
    if (!state_->is_before_faults()) request.Set("limit_ms", Timeout().ns() / 1'000'000);
    return Rpc{std::move(request), ""};
  }

  ClientAction OnReply(const Op& op, const Json&, Json reply) override {
    if (reply.Find("status") == nullptr) return ErrorCompletion(reply, op.value, false);
    if (reply.Find("stopped") != nullptr)
      return Tolerated(op, Concat("no result within ", Timeout().ns() / Seconds(1).ns(), " s"));
    Json::Array value{op.value, reply.Take("status"), *reply.Find("output")};
    if (value[1] == Json(0)) return Completion{OpType::kOk, std::move(value), Json(), Json()};
    Json failure = FailureOfResponse(reply);
    if (state_->is_before_faults()) {
      if (!failure.is_null()) value.push_back(std::move(failure));
      return Completion{OpType::kOk, std::move(value), Json(), Json()};
    }
    const std::string why(failure.is_null() ? LastLineOf(value[2].AsString()) : failure.Find("headline")->AsString());
    return Tolerated(op, why.empty() ? Concat("exit status ", value[1].Dump()) : why);
  }

  ClientAction OnTimeout(const Op& op, const Json&) override {
    return Completion{OpType::kInfo, op.value, kCommandUnfinished, Json()};
  }

 private:
  Duration Timeout() const { return std::max(kShortestTimeout, state_->usual_length * kTimeoutFactor); }
  // The checker ignores operations of the type `fail`.
  static Completion Tolerated(const Op& op, const std::string& why) { return {OpType::kFail, op.value, why, Json()}; }

  const std::shared_ptr<const TestState> state_;
};

}  // namespace

bool HasPassed(const Op& completion) {
  const std::optional<CommandRun> run = ParseCommandRun(completion);
  return completion.type == OpType::kOk && run.has_value() && run->status == 0;
}

Workload MakeRepeatedTest(const WorkloadOptions& options) {
  const auto state = std::make_shared<TestState>();
  const Json name = Concat(options.nodes[0], "/", options.command);
  Workload workload;
  workload.name = "commands";
  workload.client.make = [state](const ClientContext&) { return std::make_unique<TestClient>(state); };
  workload.client.rpc_timeout = kLongestRunWithoutFaults * kTimeoutFactor + kShortestTimeout;
  workload.client.is_served = HasPassed;
  workload.opening = std::make_unique<TestGenerator>("before", name, kRunsBeforeFaults, Duration(), state);
  workload.generator =
      std::make_unique<TestGenerator>("during", name, UINT64_MAX, options.time_limit / kMostRunsDuringFaults, state);
  workload.probes_per_node = 1;
  workload.scripting = Workload::Scripting::kNever;
  return workload;
}

}  // namespace gyre::commands
