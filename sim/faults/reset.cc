// Connection resets: both ends of every open TCP connection of some nodes get an RST, as when a load balancer or a NAT
// gateway loses its state. The nodes keep running, and new connections work, unless the fault also cuts or closes
// those. It can also slow down the lookups of the nodes' names, with which clients begin to reconnect.
#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/rounded_time.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kResetEvery[] = "every";
constexpr char kCuts[] = "cuts";
constexpr char kLaterCuts[] = "later-cuts";
constexpr char kCloses[] = "closes";
constexpr char kLookup[] = "lookup";
constexpr Duration kShortestResetTime = Milliseconds(1);

void DrawResets(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  DrawNodes(nodes, options, draw, fault);
  if (draw.Below(2) == 0) fault->details.Set(kResetEvery, DrawMagnitude(Milliseconds(50).ns(), Seconds(2).ns(), draw));
}

std::vector<int64_t> CutsOf(const Fault& fault) {
  std::vector<int64_t> messages;
  if (const Json* cuts = fault.details.Find(kCuts)) {
    for (const Json& each : cuts->AsArray()) messages.push_back(each.AsInt());
  }
  return messages;
}

int64_t LaterCutsOf(const Fault& fault) {
  const Json* messages = fault.details.Find(kLaterCuts);
  return messages == nullptr ? 0 : messages->AsInt();
}

Duration LookupOf(const Fault& fault) {
  const Json* time = fault.details.Find(kLookup);
  return time == nullptr ? Duration() : Duration(time->AsInt());
}

bool Closes(const Fault& fault) { return fault.details.Find(kCloses) != nullptr; }

void SetReconnects(uint32_t node, CutPlan cuts, Duration lookup, Cluster& cluster) {
  cluster.CutNewConnections(node, std::move(cuts));
  cluster.Alter(node, [&](Machine& machine) {
    machine.DelayLookups(lookup);
    return std::vector<NodeFinding>();
  });
}

std::string ProblemWithResets(const Fault& fault, const std::vector<std::string>& nodes) {
  const auto is_count = [](const Json& each) { return each.is_int() && each.AsInt() > 0; };
  if (const Json* cuts = fault.details.Find(kCuts);
      cuts && (!cuts->is_array() || !std::ranges::all_of(cuts->AsArray(), is_count))) {
    return "needs a list of message counts in \"cuts\", such as [1, 3]";
  }
  if (const Json* later = fault.details.Find(kLaterCuts); later != nullptr && !is_count(*later))
    return "needs a message count of 1 or more in \"later-cuts\"";
  if (Closes(fault) && *fault.details.Find(kCloses) != Json(true)) return "needs true in \"closes\"";
  for (const char* name : {kResetEvery, kLookup}) {
    const Json* time = fault.details.Find(name);
    if (time != nullptr && (!time->is_int() || time->AsInt() < kShortestResetTime.ns() || time->AsInt() > kYear.ns()))
      return Concat("needs a time of 1ms or more in \"", name, "\"");
  }
  return ProblemWithNodes(fault, nodes);
}

std::string ResetsInWords(const Fault& fault) {
  const Json* every = fault.details.Find(kResetEvery);
  const std::vector<int64_t> cuts = CutsOf(fault);
  return Concat(NodesInWords(fault), every == nullptr ? "" : Concat(", every ", RoundedText(Duration(every->AsInt()))),
                cuts.empty() ? "" : ", then new connections after message ", absl::StrJoin(cuts, ", "),
                LaterCutsOf(fault) == 0 ? "" : Concat(", then each connection after message ", LaterCutsOf(fault)),
                Closes(fault) ? ", then closes each new connection before its first byte" : "",
                LookupOf(fault) == Duration() ? "" : Concat(", while DNS lookups take ", RoundedText(LookupOf(fault))));
}

absl::StatusOr<NemesisRecord> ResetConnections(const Fault& fault, Cluster& cluster) {
  Json reset = ActOnNodes(fault, cluster, "reset", [&](uint32_t node) { return cluster.ResetConnections(node); });
  if (!reset.AsObject().empty() || Closes(fault)) cluster.TookPlace(Concat("reset ", fault.kind));
  if (const Json* every = fault.details.Find(kResetEvery)) {
    cluster.Later(Duration(every->AsInt()),
                  [fault](Cluster& later) { return ResetConnections(fault, later).status(); });
  }
  return NemesisRecord{fault.kind, std::move(reset)};
}

absl::StatusOr<NemesisRecord> StartResets(const Fault& fault, Cluster& cluster) {
  ActOnNodes(fault, cluster, "", [&](uint32_t node) {
    SetReconnects(node, {CutsOf(fault), LaterCutsOf(fault), Closes(fault)}, LookupOf(fault), cluster);
    return true;
  });
  return ResetConnections(fault, cluster);
}

// The end also cancels the repetition (Cluster::Later).
absl::StatusOr<NemesisRecord> StopResets(const Fault&, Cluster& cluster) {
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    if (cluster.Concerns(node)) SetReconnects(node, {}, Duration(), cluster);
  }
  return NemesisRecord{Json(), "resets-ended"};
}

}  // namespace

extern constinit const Nemesis kResetNemesis{
    .name = nemesis_name::kReset,
    .noun = "reset",
    .effect = "Resets the TCP connections of some nodes",
    .excluded_by = "network",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("reset", options); },
    .begin = {.f = "start-resets",
              .example = R"({"at": 0, "f": "start-resets", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes every cuts later-cuts closes lookup",
              .apply = StartResets,
              .draw = DrawResets,
              .problem = ProblemWithResets,
              .words = ResetsInWords,
              .lasts = LookupOf},
    .end = {.f = "stop-resets", .example = R"({"at": 0, "f": "stop-resets"})", .apply = StopResets},
    .is_standard = true,
    .is_of_network = true,
    .verb = "reset",
};

}  // namespace gyre
