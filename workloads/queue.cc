// Queue: what is put in comes out once, in the same order.
#include <algorithm>
#include <memory>
#include <utility>

#include "checkers/linearizable/queues.h"
#include "checkers/queue.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"

namespace gyre::queue {
namespace {

enum : size_t { kEnqueue, kDequeue };  // places in the protocol

constexpr Duration kDrainLimit = Seconds(30);

// Three times as many enqueues as dequeues: each dequeue that is not answered may have taken an element, and hides the
// loss of one.
std::pair<Atom, Json> MakeOp(uint64_t index, const GeneratorContext&, Draw& draw) {
  if (draw.Below(4) == 0) return {"dequeue", Json()};
  return {"enqueue", Json(index)};
}

// Final dequeues until one finds the queue empty, or is removed from the run. Of one thread.
class DrainGenerator : public Generator {
 public:
  explicit DrainGenerator(std::string path) : path_(std::move(path)) {}

  Generated Next(const GeneratorContext& context) override {
    if (empty_ || removed_) return Exhausted{};
    if (context.free_threads.empty()) return Pending{};
    return Emit{std::max(context.now, next_), context.free_threads.front(), "dequeue", Json(), true, path_, taken_};
  }

  void Taken(const GeneratorContext&, const Emit&) override {
    ++taken_;
    removed_ = true;  // unless its invocation follows
  }

  void Update(const GeneratorContext& context, const Op& op, int32_t) override {
    constexpr Duration kPause = Milliseconds(100);  // after a refusal
    removed_ = false;
    if (op.type == OpType::kOk) empty_ = op.value.is_null();
    if (op.type == OpType::kFail) next_ = context.now + kPause;
  }

  GeneratorPtr Clone(std::string path) const override { return std::make_unique<DrainGenerator>(std::move(path)); }

 private:
  const std::string path_;
  bool empty_ = false;
  bool removed_ = false;
  Instant next_;
  uint64_t taken_ = 0;
};

const Protocol& QueueProtocol() {
  static const Protocol* const protocol = new Protocol{
      "queue",
      "A linearizable queue. Each element is dequeued exactly once, in FIFO order. With `--queue-order any`, any order "
      "is allowed.",
      {{{"enqueue", {{"element", FieldType::kAny, Presence::kRequired, "a unique value"}}},
        {"enqueue_ok", {}},
        "adds an element to the end of the queue."},
       {{"dequeue", {}},
        {"dequeue_ok",
         {{"element", FieldType::kAny, Presence::kRequired, "the element, or null if the queue was empty"}}},
        "removes and returns the first element."}}};
  return *protocol;
}

Workload MakeQueue(const WorkloadOptions& options) {
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &QueueProtocol();
  table->codecs = {{"enqueue", kEnqueue, Repeatable::kOnce,
                    [](const Json& value) { return Json::Object{{"element", value}}; },
                    [](const Json& value, Json) { return value; }},
                   {"dequeue", kDequeue, Repeatable::kOnce, [](const Json&) { return Json::Object(); },
                    [](const Json&, Json reply) { return reply.Take("element"); }}};
  Workload workload;
  workload.name = "queue";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.generator = Repeat("queue", MakeOp);
  workload.final_generator = TimeLimit(kDrainLimit, EachThread("final", std::make_unique<DrainGenerator>("final")));
  workload.converges = false;
  workload.census = table->census;
  return workload;
}

// Histories of other tools are judged by Jepsen's checker of that name. After a drain nothing may be missing.
absl::StatusOr<Verdict> JudgeQueue(const Judge&, const History& history, const CheckOptions& options,
                                   const Json& opts) {
  const auto drains = [](const Op& op) { return op.f.text() == "drain" && op.type == OpType::kOk; };
  if (std::any_of(history.ops().begin(), history.ops().end(), drains)) {
    Verdict verdict = CheckQueue(history, options);
    if (verdict.valid == Validity::kInvalid) return verdict;
    return CheckTotalQueue(history, options);
  }
  if (options.parity != Parity::kOurs) return CheckQueue(history, options);
  CheckOptions asked = options;
  if (const absl::Status status = ReadFlag(opts, "fifo", &asked.fifo); !status.ok()) return status;
  return CheckUniqueQueue(history, asked);
}

const RegisteredWorkload kRegistered({.protocol = &QueueProtocol(),
                                      .make = MakeQueue,
                                      .operations = "`dequeue` or, three times as often, `enqueue` of a unique number; "
                                                    "finally each thread drains the queue, for up to 30 s",
                                      .check = CheckUniqueQueue,
                                      .wrong_history = "0:enqueue1 0:ok 1:dequeue 1:ok1 1:dequeue 1:ok1",
                                      .form = "dequeue drain enqueue",
                                      .phrases = "enqueue: enqueues {}\n"
                                                 "dequeue: dequeues {}",
                                      .options = "queue-order",
                                      .judge_options = "fifo",
                                      .judge = JudgeQueue});

}  // namespace
}  // namespace gyre::queue
