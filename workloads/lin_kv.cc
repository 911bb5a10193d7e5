// Lin-kv: a map that behaves as if there were one copy of it.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "checkers/linearizable/linearizable.h"
#include "workloads/key_groups.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"
#include "workloads/unique_writes.h"

namespace gyre::lin_kv {
namespace {

enum : size_t { kRead, kWrite, kCas };  // places in the protocol

constexpr uint64_t kValues = 5;
constexpr OwnOption kLoadOption{"kv-load", "NAME",
                                "contended keys, or unique values on many keys (default: contended; a sweep varies it)",
                                "contended", [] { return std::vector<std::string>{"contended", "unique"}; }};

Json Small(Draw& draw) { return Json(draw.Below(kValues)); }

std::pair<Atom, Json> MakeReadOp(uint64_t, const GeneratorContext&, Draw&) { return {"read", Json()}; }

// Twice as many cas as writes, as most of them fail.
std::pair<Atom, Json> MakeWriteOp(uint64_t, const GeneratorContext&, Draw& draw) {
  if (draw.Below(3) == 0) return {"write", Small(draw)};
  Json from = Small(draw);
  return {"cas", Json::Array{std::move(from), Small(draw)}};
}

std::pair<Atom, Json> MakeSimpleWriteOp(uint64_t, const GeneratorContext&, Draw& draw) {
  return {"write", Small(draw)};
}

const Json& KeyOf(const Json& value) { return value.AsArray()[0]; }
const Json& RestOf(const Json& value) { return value.AsArray()[1]; }

// A read of a key that does not exist is a read of null.
std::optional<Json> ReadAbsent(const Json& value, int64_t code) {
  if (code != kKeyDoesNotExist) return std::nullopt;
  return Json(Json::Array{KeyOf(value), Json()});
}

std::vector<OpCodec> MakeCodecs() {
  const auto same = [](const Json& value, Json) { return value; };
  return {{"read", kRead, Repeatable::kIdempotent,
           [](const Json& value) { return Json::Object{{"key", KeyOf(value)}}; },
           [](const Json& value, Json reply) { return Json(Json::Array{KeyOf(value), reply.Take("value")}); }},
          {"write", kWrite, Repeatable::kOnce,
           [](const Json& value) { return Json::Object{{"key", KeyOf(value)}, {"value", RestOf(value)}}; }, same},
          {"cas", kCas, Repeatable::kOnce,
           [](const Json& value) {
             const Json::Array& pair = RestOf(value).AsArray();
             return Json::Object{{"key", KeyOf(value)}, {"from", pair[0]}, {"to", pair[1]}};
           },
           same}};
}

const Protocol& LinKvProtocol() {
  static const Protocol* const protocol = new Protocol{
      "lin-kv",
      "A linearizable key-value store. Each operation takes effect atomically, as if there were a single copy of the "
      "data.",
      {{{"read", {{"key", FieldType::kAny, Presence::kRequired, "the key"}}},
        {"read_ok", {{"value", FieldType::kAny, Presence::kRequired, "the most recently written value"}}},
        "requests the value of a key. Return error 20 if the key does not exist. That error is checked like any other "
        "read result."},
       {{"write",
         {{"key", FieldType::kAny, Presence::kRequired, "the key, which may be new"},
          {"value", FieldType::kAny, Presence::kRequired, "the new value"}}},
        {"write_ok", {}},
        "sets the value of a key."},
       {{"cas",
         {{"key", FieldType::kAny, Presence::kRequired, "the key"},
          {"from", FieldType::kAny, Presence::kRequired, "the expected current value"},
          {"to", FieldType::kAny, Presence::kRequired, "the new value"}}},
        {"cas_ok", {}},
        "compare-and-set: sets a key to `to` if its current value is `from`. Return error 20 if the key does not "
        "exist, or error 22 if the value differs. Return error 10 if your service does not support cas. The node then "
        "gets no more cas requests, and the error does not count against it."}}};
  return *protocol;
}

Workload MakeLinKv(const WorkloadOptions& options) {
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &LinKvProtocol();
  table->codecs = MakeCodecs();
  if (!options.parity_maelstrom) {
    table->codecs[kRead].answer = ReadAbsent;
    table->codecs[kCas].may_be_missing = true;
  }
  Workload workload;
  workload.name = "lin-kv";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.client.reusable = true;
  workload.client.rpc_timeout = std::max(options.mean_latency * 10, Milliseconds(1000));
  KeyGroupsOptions groups;
  groups.group_size = 2 * static_cast<uint32_t>(options.nodes.size());
  groups.read = MakeReadOp;
  groups.write = MakeWriteOp;
  if (!options.parity_maelstrom) {
    groups.simple_write = MakeSimpleWriteOp;
    groups.used = std::make_shared<UsedKeys>();
    workload.final_generator = FinalReads("final", groups.used, [](uint64_t key) {
      return std::pair(Atom("read"), Json(Json::Array{Json(key), Json()}));
    });
    workload.converges = false;
  }
  const std::shared_ptr<UsedKeys> used = groups.used == nullptr ? std::make_shared<UsedKeys>() : groups.used;
  workload.generator =
      options.ValueOf(kLoadOption) == "unique" ? UniqueWrites("lin-kv", used) : KeyGroups("lin-kv", std::move(groups));
  workload.census = table->census;
  return workload;
}

absl::StatusOr<Verdict> JudgeLinKv(const Judge&, const History& history, const CheckOptions& options,
                                   const Json& opts) {
  return JudgeLinearizable(LinKvOptions(options.parity), history, options, opts);
}

const RegisteredWorkload kRegistered({.protocol = &LinKvProtocol(),
                                      .make = MakeLinKv,
                                      .operations = "one key per group of 2n threads: half of the threads `read`, the "
                                                    "others `write` 0 to 4 or, twice as often, `cas`; one final `read` "
                                                    "of each key",
                                      .check = CheckLinKv,
                                      .wrong_history = "0:write[0,1] 0:ok 0:write[0,2] 0:ok 1:r[0,null] 1:ok[0,1]",
                                      .form = "keyed cas read write",
                                      .phrases = "read: reads {1} from key {0}\n"
                                                 "write: writes {1} to key {0}\n"
                                                 "cas: changes key {0} from {1.0} to {1.1}",
                                      .options = kLoadOption.name,
                                      .own_options = {&kLoadOption, 1},
                                      .judge_options = "failed-cas init nil-read",
                                      .compared = "failures",
                                      .judge = JudgeLinKv});

}  // namespace
}  // namespace gyre::lin_kv
