// Kafka: clients append messages to logs and poll them back in the order of their offsets.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/kafka/kafka.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "workloads/final_reads.h"
#include "workloads/kafka_generator.h"
#include "workloads/registry.h"

namespace gyre::kafka {
namespace {

enum : size_t { kSend, kPoll, kCommit, kList };  // places in the protocol
const Protocol& KafkaProtocol();

constexpr Duration kCrashInterval = Seconds(30);  // of one client, on average
constexpr Duration kFinalPatience = Seconds(10);

int64_t OffsetOf(const Json& offset) {
  return offset.is_int() ? offset.AsInt() : static_cast<int64_t>(offset.AsDouble());
}

struct Position {
  std::string key;
  int64_t offset = 0;  // of what is polled next
};

Position* Find(std::vector<Position>& positions, const std::string& key) {
  const auto found = std::find_if(positions.begin(), positions.end(), [&](const Position& p) { return p.key == key; });
  return found == positions.end() ? nullptr : &*found;
}

struct KafkaClientTable {
  bool parity_maelstrom = false;  // the position moves on with the answer to a poll, whatever comes of the commit
  std::shared_ptr<ReplyCensus> census = std::make_shared<ReplyCensus>();
};

// A client polls the keys that were assigned to it, commits what it polled, and is done with a poll only then.
class KafkaClient : public Client {
 public:
  KafkaClient(std::shared_ptr<const KafkaClientTable> table, std::string node)
      : table_(std::move(table)), node_(std::move(node)) {}

  ClientAction Invoke(const Op& op) override {
    if (op.f == Atom("crash")) return Completion{OpType::kInfo, op.value, Json(), Json()};
    if (op.f == Atom("assign")) return Assign(op);
    const Json::Array& mop = op.value.AsArray()[0].AsArray();
    if (op.f == Atom("send")) return Request(kSend, {{"key", mop[1]}, {"msg", mop[2]}});
    CHECK(op.f == Atom("poll"));
    Json::Object offsets;
    for (const Position& position : positions_) offsets.emplace_back(position.key, position.offset);
    return Request(kPoll, {{"offsets", std::move(offsets)}});
  }

  ClientAction OnReply(const Op& op, const Json& request, Json reply) override {
    const RpcShape& shape = KafkaProtocol().rpcs[rpc_];
    std::optional<ReplyFault> fault = FindFault(KafkaProtocol(), rpc_, request, reply, table_->census.get());
    if (IsErrorReply(reply)) {
      Completion completion = ErrorCompletion(reply, op.value, op.f == Atom("assign"));
      completion.fault = std::move(fault);
      return WithPolled(std::move(completion));
    }
    table_->census->Count(node_, shape.request.type, fault.has_value());
    if (!fault.has_value()) fault = FindUnasked(shape, request, reply);
    if (fault.has_value()) return Malformed(op, *std::move(fault));
    switch (rpc_) {
      case kSend: {
        const Json::Array& mop = op.value.AsArray()[0].AsArray();
        Json::Array sent{mop[0], mop[1], Json::Array{*reply.Find("offset"), mop[2]}};
        Json value = Json::Array{Json(std::move(sent))};
        return Completion{OpType::kOk, std::move(value), Json(), Json(), FindRounding(shape, request, reply)};
      }
      case kPoll: return Polled(shape, request, reply);
      case kCommit: return EndPoll();
      case kList: break;
    }
    const Json& committed = *reply.Find("offsets");
    return TakeKeys(op, [&](const std::string& key) {
      const Json* offset = committed.Find(key);
      return offset == nullptr ? 0 : OffsetOf(*offset);
    });
  }

  ClientAction OnTimeout(const Op& op, const Json&) override {
    return WithPolled(TimeoutCompletion(op.value, op.f == Atom("assign")));
  }

 private:
  // The commit may have taken effect, and then no later poll need return the messages.
  Completion WithPolled(Completion completion) const {
    if (rpc_ == kCommit && completion.type == OpType::kInfo && !table_->parity_maelstrom) completion.value = polled_;
    return completion;
  }

  ClientAction Request(size_t rpc, Json::Object members) {
    rpc_ = rpc;
    Json::Object body{{"type", KafkaProtocol().rpcs[rpc].request.type}};
    for (Json::Member& member : members) body.push_back(std::move(member));
    return Rpc{std::move(body), ""};
  }

  // A final assign begins at the beginning.
  ClientAction Assign(const Op& op) {
    if (!op.final) return Request(kList, {{"keys", op.value}});
    positions_.clear();
    return TakeKeys(op, [](const std::string&) { return 0; });
  }

  // Of each key the place where this client was, else `offset`.
  template <typename OffsetOfKey>
  ClientAction TakeKeys(const Op& op, OffsetOfKey offset) {
    std::vector<Position> taken;
    for (const Json& key : op.value.AsArray()) {
      const Position* before = Find(positions_, key.AsString());
      taken.push_back(before != nullptr ? *before : Position{key.AsString(), offset(key.AsString())});
    }
    positions_ = std::move(taken);
    return Completion{OpType::kOk, op.value, Json(), Json()};
  }

  ClientAction Polled(const RpcShape& shape, const Json& request, const Json& reply) {
    const Json& messages = *reply.Find("msgs");
    polled_ = Json::Array{Json(Json::Array{"poll", messages})};
    rounding_ = FindRounding(shape, request, reply);
    reached_.clear();
    Json::Object commits;
    for (const auto& [key, pairs] : messages.AsObject()) {
      if (pairs.is_null() || pairs.AsArray().empty()) continue;
      int64_t highest = OffsetOf(pairs.AsArray()[0].AsArray()[0]);
      for (const Json& pair : pairs.AsArray()) highest = std::max(highest, OffsetOf(pair.AsArray()[0]));
      reached_.push_back({key, highest});
      commits.emplace_back(key, highest);
    }
    if (table_->parity_maelstrom) MoveOn();
    if (commits.empty()) return EndPoll();
    return Request(kCommit, {{"offsets", std::move(commits)}});
  }

  void MoveOn() {
    for (const Position& reached : reached_) {
      Position* position = Find(positions_, reached.key);
      if (position == nullptr || reached.offset < position->offset) continue;
      position->offset = reached.offset == INT64_MAX ? INT64_MAX : reached.offset + 1;
    }
  }

  ClientAction EndPoll() {
    MoveOn();
    return Completion{OpType::kOk, std::move(polled_), Json(), Json(), std::move(rounding_)};
  }

  // Messages or offsets of keys that the request does not name.
  std::optional<ReplyFault> FindUnasked(const RpcShape& shape, const Json& request, const Json& reply) const {
    if (rpc_ != kPoll && rpc_ != kList) return std::nullopt;
    const Json& answered = *reply.Find(rpc_ == kPoll ? "msgs" : "offsets");
    for (const auto& [key, value] : answered.AsObject()) {
      if (rpc_ == kPoll && request.Find("offsets")->Find(key) != nullptr) continue;
      if (rpc_ == kList) {
        const Json::Array& keys = request.Find("keys")->AsArray();
        if (std::find(keys.begin(), keys.end(), Json(key)) != keys.end()) continue;
      }
      return MakeFault(shape, "unasked-key", Json::ObjectOf({{"what", "unasked-key"}, {"key", Json(key).Dump()}}),
                       request, reply, "keep-keys");
    }
    return std::nullopt;
  }

  ClientAction Malformed(const Op& op, ReplyFault fault) const {
    fault.invalidates = fault.invalidates && !table_->parity_maelstrom;
    return WithPolled(MalformedReply(op.value, node_, std::move(fault)));
  }

  const std::shared_ptr<const KafkaClientTable> table_;
  const std::string node_;
  std::vector<Position> positions_;  // of the keys assigned, in the order of assignment
  // Of the operation at hand:
  size_t rpc_ = kSend;                  // what was asked last
  Json polled_;                         // the value of the poll
  std::optional<ReplyFault> rounding_;  // of the answer to the poll
  std::vector<Position> reached_;       // the highest offset polled of each key
};

const Protocol& KafkaProtocol() {
  static const Protocol* const protocol = new Protocol{
      "kafka",
      "Append-only logs, one per key. Each message has an offset, and polls return messages in offset order. Offsets "
      "may have gaps. An acknowledged message must never be lost, duplicated or moved.",
      {{{"send",
         {{"key", FieldType::kString, Presence::kRequired, "the log, which may be new"},
          {"msg", FieldType::kAny, Presence::kRequired, "the message"}}},
        {"send_ok",
         {{"offset", FieldType::kOffset, Presence::kRequired,
           "the message's offset, an integer that is unique within the log"}}},
        "appends a message to a log."},
       {{"poll", {{"offsets", FieldType::kOffsets, Presence::kRequired, "for each log, the offset to start from"}}},
        {"poll_ok",
         {{"msgs", FieldType::kMessages, Presence::kRequired,
           "for each log, any number of consecutive messages from the requested offset, in order. A log without "
           "messages may be omitted or null"}}},
        "requests messages."},
       {{"commit_offsets",
         {{"offsets", FieldType::kOffsets, Presence::kRequired,
           "for each log, the offset of the last message that the client has processed"}}},
        {"commit_offsets_ok", {}},
        "records the client's progress. A committed offset should never move backwards, but gyre does not check that."},
       {{"list_committed_offsets", {{"keys", FieldType::kStrings, Presence::kRequired, "the logs"}}},
        {"list_committed_offsets_ok",
         {{"offsets", FieldType::kOffsets, Presence::kRequired,
           "the committed offset of each log. A log without a committed offset may be omitted"}}},
        "requests the committed offsets."}}};
  return *protocol;
}

Workload MakeKafka(const WorkloadOptions& options) {
  auto table = std::make_shared<KafkaClientTable>();
  table->parity_maelstrom = options.parity_maelstrom;
  Workload workload;
  workload.name = "kafka";
  workload.client.make = [table](const ClientContext& context) {
    return std::make_unique<KafkaClient>(table, context.node);
  };
  const auto highest = std::make_shared<KafkaHighest>();
  const Duration crash_gap = Duration(kCrashInterval.ns() / static_cast<int64_t>(options.concurrency));
  const auto crash = [](uint64_t, const GeneratorContext&, Draw&) { return std::pair<Atom, Json>("crash", Json()); };
  std::vector<GeneratorPtr> parts;
  parts.push_back(Stagger("crash-gap", crash_gap, Repeat("crash", crash)));
  parts.push_back(KafkaOperations("kafka", options.txn, highest));
  workload.generator = Any("any", std::move(parts));
  workload.final_generator = KafkaFinalPolls("final", kFinalPatience, highest);
  if (options.parity_maelstrom) {
    workload.final_generator = TimeLimit(kFinalPatience, std::move(workload.final_generator));
  } else {
    workload.client.final_extra = TimeToReadEverything(options.mean_latency);
  }
  workload.census = table->census;
  return workload;
}

// `sub-via`: how keys come to processes: "assign", "subscribe", or a list of these.
absl::StatusOr<Verdict> JudgeKafka(const Judge&, const History& history, const CheckOptions& options,
                                   const Json& opts) {
  KafkaOptions kafka;
  if (const absl::Status status = ReadFlag(opts, "ww-deps", &kafka.ww_deps); !status.ok()) return status;
  if (const Json* member = FindMember(opts, "sub-via")) {
    const Json::Array ways = member->is_array() ? member->AsArray() : Json::Array{*member};
    for (const Json& way : ways) {
      if (way != Json("assign") && way != Json("subscribe")) {
        return WrongMember("sub-via", "\"assign\", \"subscribe\" or a list of these", *member);
      }
      kafka.subscribe = kafka.subscribe || way == Json("subscribe");
    }
  }
  return CheckKafka(history, options, kafka);
}

Verdict CheckKafkaRun(const History& history, const CheckOptions& options) { return CheckKafka(history, options); }

const RegisteredWorkload kRegistered(
    {.protocol = &KafkaProtocol(),
     .make = MakeKafka,
     .operations = "`send` of 1, 2, 3, ... to a key or `poll`, equally often; occasional `assign` and `crash`; finally "
                   "clients crash, assign all keys and poll from the start until they have read everything, or have "
                   "got nothing new for 10 s",
     .check = CheckKafkaRun,
     .wrong_history = "0:send[['send','x',1]] 0:ok[['send','x',[5,1]]] 0:send[['send','x',2]] 0:ok[['send','x',[3,2]]] "
                      "1:poll[['poll']] 1:ok[['poll',{'x':[[3,2],[5,1]]}]]",
     .form = "[poll] [send] assign crash debug-topic-partitions poll send subscribe",
     .phrases = "send: {*}\n"
                "poll: {*}\n"
                "[send]: sends {2.1|2} to key {1}\n"
                "[poll]: polls {1}\n"
                "[poll]?: polls",
     .options = "key-count key-dist key-dist-base max-writes-per-key writes-dist",
     .judge_options = "sub-via ww-deps",
     .compared = "bad-error-types error-types",
     .judge = JudgeKafka});

}  // namespace
}  // namespace gyre::kafka
