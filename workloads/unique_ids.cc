// Unique ids: nodes give out ids that no other request ever gets.
#include <memory>
#include <utility>

#include "checkers/unique_ids.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"

namespace gyre::unique_ids {
namespace {

enum : size_t { kGenerate };  // places in the protocol

std::pair<Atom, Json> MakeOp(uint64_t, const GeneratorContext&, Draw&) { return {"generate", Json()}; }

const Protocol& UniqueIdsProtocol() {
  static const Protocol* const protocol = new Protocol{
      "unique-ids",
      "Nodes generate globally unique ids. No id may ever be returned twice, even by different nodes.",
      {{{"generate", {}},
        {"generate_ok",
         {{"id", FieldType::kAny, Presence::kRequired,
           "any JSON value. Use a string for integers above 2^53, which many JSON libraries round"}}},
        "requests a new id."}}};
  return *protocol;
}

Workload MakeUniqueIds(const WorkloadOptions& options) {
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &UniqueIdsProtocol();
  table->codecs = {{"generate", kGenerate, Repeatable::kOnce, [](const Json&) { return Json::Object(); },
                    [](const Json&, Json reply) { return reply.Take("id"); }}};
  Workload workload;
  workload.name = "unique-ids";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.client.reusable = true;
  workload.generator = Repeat("generate", MakeOp);
  workload.census = table->census;
  return workload;
}

const RegisteredWorkload kRegistered(
    {.protocol = &UniqueIdsProtocol(),
     .make = MakeUniqueIds,
     .operations = "`generate`",
     .check = CheckUniqueIds,
     .wrong_history = "0:gen 0:ok7 1:gen 1:ok7",
     .form = "generate",
     .phrases = "generate: gets the id {}\n"
                "generate?: requests an id",
     .compared = "attempted-count acknowledged-count duplicated-count duplicated range"});

}  // namespace
}  // namespace gyre::unique_ids
