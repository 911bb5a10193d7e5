// Echo: a node answers with what it was sent. For a first program.
#include <memory>
#include <utility>

#include "checkers/echo.h"
#include "sim/base/concat.h"
#include "workloads/registry.h"
#include "workloads/rpc_client.h"

namespace gyre::echo {
namespace {

enum : size_t { kEcho };  // places in the protocol

constexpr uint64_t kGreetings = 128;

std::pair<Atom, Json> MakeOp(uint64_t, const GeneratorContext&, Draw& draw) {
  return {"echo", Concat("Please echo ", draw.Below(kGreetings))};
}

const Protocol& EchoProtocol() {
  static const Protocol* const protocol = new Protocol{
      "echo",
      "A node replies with the value that it received.",
      {{{"echo", {{"echo", FieldType::kAny, Presence::kRequired, "any value"}}},
        {"echo_ok", {{"echo", FieldType::kAny, Presence::kRequired, "the same value"}}},
        "requests the same value back."}}};
  return *protocol;
}

Workload MakeEcho(const WorkloadOptions& options) {
  auto table = std::make_shared<RpcClientTable>();
  table->forgives = options.parity_maelstrom;
  table->protocol = &EchoProtocol();
  table->codecs = {{"echo", kEcho, Repeatable::kOnce,
                    [](const Json& value) { return Json::Object{{"echo", value}}; },
                    [](const Json&, Json reply) { return reply; }}};
  Workload workload;
  workload.name = "echo";
  workload.client.make = [table](const ClientContext& context) { return MakeRpcClient(table, context); };
  workload.generator = EachThread("echo", Repeat("echo", MakeOp));
  workload.census = table->census;
  return workload;
}

const RegisteredWorkload kRegistered({.protocol = &EchoProtocol(),
                                      .make = MakeEcho,
                                      .operations = "`echo` of \"Please echo K\", K from 0 to 127",
                                      .check = CheckEcho,
                                      .wrong_history = "0:echo'a' 0:ok{'echo':'b'}",
                                      .form = "echo",
                                      .phrases = "echo: receives {echo}\n"
                                                 "echo?: requests an echo of {}"});

}  // namespace
}  // namespace gyre::echo
