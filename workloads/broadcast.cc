// Broadcast: a message sent to one node must reach all.
#include <memory>
#include <string>
#include <utility>

#include "checkers/set_full.h"
#include "sim/base/check.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"
#include "workloads/topologies.h"

namespace gyre::broadcast {
namespace {

enum : size_t { kTopology, kBroadcast, kRead };  // places in the protocol

std::pair<Atom, Json> MakeBroadcastOp(uint64_t index, const GeneratorContext&, Draw&) {
  return {"broadcast", Json(index)};
}

std::pair<Atom, Json> MakeReadOp(uint64_t, const GeneratorContext&, Draw&) { return {"read", Json()}; }

GeneratorPtr MakeGenerator() {
  std::vector<GeneratorPtr> parts;
  parts.push_back(Repeat("broadcast", MakeBroadcastOp));
  parts.push_back(Repeat("read", MakeReadOp));
  return Mix("mix", std::move(parts));
}

std::vector<OpCodec> MakeCodecs() {
  return {{"broadcast", kBroadcast, Repeatable::kOnce,
           [](const Json& value) { return Json::Object{{"message", value}}; },
           [](const Json& value, Json) { return value; }},
          {"read", kRead, Repeatable::kIdempotent, [](const Json&) { return Json::Object(); },
           [](const Json&, Json reply) { return reply.Take("messages"); }}};
}

const Protocol& BroadcastProtocol() {
  static const Protocol* const protocol = new Protocol{
      "broadcast",
      "A message sent to one node must reach every node.",
      {{{"topology",
         {{"topology", FieldType::kNodeLists, Presence::kRequired,
           "the suggested neighbours of each node (a node may still send to any other node)"}}},
        {"topology_ok", {}},
        "sent once to each node, after init."},
       {{"broadcast", {{"message", FieldType::kAny, Presence::kRequired, "a unique value"}}},
        {"broadcast_ok", {}},
        "submits a message that must reach every node."},
       {{"read", {}},
        {"read_ok",
         {{"messages", FieldType::kArray, Presence::kRequired,
           "all messages that the node has received, in any order, without duplicates"}}},
        "requests all messages."}}};
  return *protocol;
}

std::vector<std::string> TopologyNames() {
  std::vector<std::string> names;
  for (const TopologyKind& kind : Topologies()) names.emplace_back(kind.name);
  return names;
}

constexpr OwnOption kTopologyOption{"topology", "NAME", "One of {}", "grid", TopologyNames};

Workload MakeBroadcast(const WorkloadOptions& options) {
  const TopologyKind* kind = FindTopology(options.ValueOf(kTopologyOption));
  CHECK_THAT(kind != nullptr, options.ValueOf(kTopologyOption));
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &BroadcastProtocol();
  table->codecs = MakeCodecs();
  Workload workload;
  workload.name = "broadcast";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.generator = MakeGenerator();
  workload.final_generator = EachThread("final", Repeat("final", MakeReadOp, 1, true));
  const RpcShape& setup = BroadcastProtocol().rpcs[kTopology];
  const Json topology = kind->make(options.nodes);
  for (const std::string& node : options.nodes) {
    Json body = Json::ObjectOf({{"type", setup.request.type}, {"topology", topology}});
    workload.setup.push_back({node, std::move(body), setup.reply.type});
  }
  workload.census = table->census;
  return workload;
}

// Each message is an element of a set that all nodes must come to have.
absl::StatusOr<Verdict> JudgeBroadcast(const Judge&, const History& history, const CheckOptions& options,
                                       const Json& opts) {
  SetFullOptions set;
  set.add = "broadcast";
  if (const absl::Status status = ReadFlag(opts, "linearizable?", &set.linearizable); !status.ok()) return status;
  return CheckSetFull(history, options, set);
}

Verdict CheckBroadcast(const History& history, const CheckOptions& options) {
  SetFullOptions set;
  set.add = "broadcast";
  return CheckSetFull(history, options, set);
}

const RegisteredWorkload kRegistered({.protocol = &BroadcastProtocol(),
                                      .make = MakeBroadcast,
                                      .operations = "a mix of `broadcast` of 0, 1, 2, ... and `read`; one final `read` "
                                                    "per thread",
                                      .check = CheckBroadcast,
                                      .wrong_history = "0:broadcast1 0:ok 1:r 1:ok[1] 1:r 1:ok[]",
                                      .form = "broadcast read=list",
                                      .phrases = "broadcast: adds {}\n"
                                                 "read: reads {elements}\n"
                                                 "read?: reads the elements",
                                      .options = kTopologyOption.name,
                                      .own_options = {&kTopologyOption, 1},
                                      .judge_options = "linearizable?",
                                      .compared = kSetFullKeys,
                                      .judge = JudgeBroadcast});

}  // namespace
}  // namespace gyre::broadcast
