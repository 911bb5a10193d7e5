// G-set: a set that only grows, and that all nodes must agree on in the end.
#include <memory>
#include <utility>

#include "checkers/set_full.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"

namespace gyre::g_set {
namespace {

enum : size_t { kAdd, kRead };  // places in the protocol

std::pair<Atom, Json> MakeAddOp(uint64_t index, const GeneratorContext&, Draw&) { return {"add", Json(index)}; }

std::pair<Atom, Json> MakeReadOp(uint64_t, const GeneratorContext&, Draw&) { return {"read", Json()}; }

const Protocol& GSetProtocol() {
  static const Protocol* const protocol = new Protocol{
      "g-set",
      "A grow-only set. An element added at one node must reach every node.",
      {{{"add", {{"element", FieldType::kAny, Presence::kRequired, "a unique value"}}},
        {"add_ok", {}},
        "adds an element."},
       {{"read", {}},
        {"read_ok",
         {{"value", FieldType::kArray, Presence::kRequired,
           "all elements that the node has received, in any order, without duplicates"}}},
        "requests all elements."}}};
  return *protocol;
}

Workload MakeGSet(const WorkloadOptions& options) {
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &GSetProtocol();
  table->throws = options.parity_maelstrom;
  table->codecs = {{"add", kAdd, Repeatable::kOnce, [](const Json& value) { return Json::Object{{"element", value}}; },
                    [](const Json& value, Json) { return value; }},
                   {"read", kRead, Repeatable::kIdempotent, [](const Json&) { return Json::Object(); },
                    [](const Json&, Json reply) { return reply.Take("value"); }}};
  Workload workload;
  workload.name = "g-set";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  std::vector<GeneratorPtr> parts;
  parts.push_back(Repeat("add", MakeAddOp));
  parts.push_back(Repeat("read", MakeReadOp));
  workload.generator = Mix("mix", std::move(parts));
  workload.final_generator = EachThread("final", Repeat("final", MakeReadOp, 1, true));
  workload.census = table->census;
  return workload;
}

Verdict CheckGSet(const History& history, const CheckOptions& options) { return CheckSetFull(history, options); }

const RegisteredWorkload kRegistered({.protocol = &GSetProtocol(),
                                      .make = MakeGSet,
                                      .operations = "a mix of `add` of 0, 1, 2, ... and `read`; one final `read` per "
                                                    "thread",
                                      .check = CheckGSet,
                                      .wrong_history = "0:add1 0:ok 1:r 1:ok[1] 1:r 1:ok[]",
                                      .form = "add read=list",
                                      .phrases = "add: adds {}\n"
                                                 "read: reads {elements}\n"
                                                 "read?: reads the elements",
                                      .judge_options = "linearizable?",
                                      .compared = kSetFullKeys,
                                      .judge = JudgeSetFull});

}  // namespace
}  // namespace gyre::g_set
