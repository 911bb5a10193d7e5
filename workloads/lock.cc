// Lock: clients take turns at holding a lock, and write while they hold it.
#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "checkers/lock.h"
#include "sim/base/concat.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"

namespace gyre::lock {
namespace {

enum : size_t { kAcquire, kWrite, kRelease };  // places in the protocol

constexpr uint64_t kWritesOfHolder = 2;
constexpr Duration kPause = Milliseconds(500);  // before a client tries to acquire the lock again

const Json& First(const Json& value) { return value.AsArray()[0]; }
const Json& Second(const Json& value) { return value.AsArray()[1]; }

// What one thread does: it acquires the lock, writes, and releases it. After a time-out the thread may or may not have
// the lock; it acquires it again.
class HolderGenerator : public Generator {
 public:
  explicit HolderGenerator(std::string path) : path_(std::move(path)) {}

  Generated Next(const GeneratorContext& context) override {
    if (context.free_threads.empty()) return Pending{};
    const int32_t thread = context.free_threads.front();
    Emit emit{std::max(context.now, next_), thread, "acquire", Json(Concat("client", thread)), false, path_, taken_};
    if (held_.is_null()) return emit;
    emit.f = writes_ < kWritesOfHolder ? "write" : "release";
    emit.value = writes_ < kWritesOfHolder ? Json(Json::Array{Second(held_), Json(taken_)}) : held_;
    return emit;
  }

  void Taken(const GeneratorContext&, const Emit&) override { ++taken_; }

  void Update(const GeneratorContext& context, const Op& op, int32_t) override {
    if (op.type == OpType::kInvoke) return;
    const bool acquires = op.f == Atom("acquire");
    if (acquires && op.type == OpType::kOk) {
      held_ = op.value;
      writes_ = 0;
    } else if (acquires || op.f == Atom("release") || op.type == OpType::kInfo) {
      held_ = Json();
      if (op.type != OpType::kInfo) next_ = context.now + kPause;
    } else {
      writes_ = op.type == OpType::kOk ? writes_ + 1 : kWritesOfHolder;
    }
  }

  GeneratorPtr Clone(std::string path) const override { return std::make_unique<HolderGenerator>(std::move(path)); }

 private:
  const std::string path_;
  Json held_;  // [name, token], or null
  uint64_t writes_ = 0;
  uint64_t taken_ = 0;
  Instant next_;
};

// A write and a release have the token of their client's last acquire.
void LinkTokens(std::vector<ScriptedOp>* ops) {
  std::map<uint32_t, uint64_t> acquired;  // by client
  for (ScriptedOp& op : *ops) {
    if (op.f == "acquire") acquired[op.client] = op.id;
    if (op.f == "acquire" || !op.follows.empty() || !acquired.contains(op.client)) continue;
    const int place = op.f == "write" ? 0 : 1;
    op.follows = {{{place}, acquired[op.client], {1}, op.value.AsArray()[place]}};
  }
}

const Protocol& LockProtocol() {
  static const Protocol* const protocol = new Protocol{
      "lock",
      "A distributed lock that protects a register. Only one client may hold the lock at a time. Each holder gets a "
      "fencing token, a number greater than all earlier tokens. The register rejects a write whose token is lower than "
      "the highest token that it has seen.",
      {{{"acquire", {{"holder", FieldType::kString, Presence::kRequired, "the name of the client"}}},
        {"acquire_ok", {{"token", FieldType::kInteger, Presence::kRequired, "a new fencing token"}}},
        "acquires the lock. Return error 22 if another client holds it. If this client already holds the lock, for "
        "example after a lost reply, grant the lock again."},
       {{"write",
         {{"token", FieldType::kInteger, Presence::kRequired, "the client's fencing token"},
          {"value", FieldType::kAny, Presence::kRequired, "the new value"}}},
        {"write_ok", {}},
        "writes to the register. Return error 22 if a higher token has already been used."},
       {{"release",
         {{"holder", FieldType::kString, Presence::kRequired, "the name of the client"},
          {"token", FieldType::kInteger, Presence::kRequired, "the client's fencing token"}}},
        {"release_ok", {}},
        "releases the lock. Return error 22 if the client no longer holds the lock with this token."}}};
  return *protocol;
}

Workload MakeLock(const WorkloadOptions& options) {
  const auto same = [](const Json& value, Json) { return value; };
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &LockProtocol();
  table->codecs = {{"acquire", kAcquire, Repeatable::kOnce,
                    [](const Json& value) { return Json::Object{{"holder", value}}; },
                    [](const Json& value, Json reply) { return Json(Json::Array{value, reply.Take("token")}); }},
                   {"write", kWrite, Repeatable::kOnce,
                    [](const Json& value) { return Json::Object{{"token", First(value)}, {"value", Second(value)}}; },
                    same},
                   {"release", kRelease, Repeatable::kOnce,
                    [](const Json& value) { return Json::Object{{"holder", First(value)}, {"token", Second(value)}}; },
                    same}};
  Workload workload;
  workload.name = "lock";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.generator = EachThread("lock", std::make_unique<HolderGenerator>("lock"));
  workload.link_results = LinkTokens;
  workload.dependent_ops = {{"write", Json::Array{1, 1}}, {"release", Json::Array{"client0", 1}}};
  workload.census = table->census;
  return workload;
}

const RegisteredWorkload kRegistered({.protocol = &LockProtocol(),
                                      .make = MakeLock,
                                      .operations = "each thread repeats `acquire`, two `write`, `release`",
                                      .check = CheckLock,
                                      .wrong_history = "0:acquire 0:ok[\"a\",1] 1:acquire 1:ok[\"b\",2]",
                                      .form = "acquire=list release write",
                                      .phrases = "acquire: gets the lock with token {1}\n"
                                                 "acquire?: requests the lock\n"
                                                 "write: writes with token {0}\n"
                                                 "release: releases the lock",
                                      .options = "lock-promise"});

}  // namespace
}  // namespace gyre::lock
