// Connection resets: both ends of every open TCP connection of some nodes get an RST, as when a load balancer or a NAT
// gateway loses its state. The nodes keep running, and new connections work, unless the fault also cuts those.
#include <algorithm>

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
constexpr Duration kShortestResetInterval = Milliseconds(1);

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

std::string ProblemWithResets(const Fault& fault, const std::vector<std::string>& nodes) {
  const auto is_count = [](const Json& each) { return each.is_int() && each.AsInt() > 0; };
  if (const Json* cuts = fault.details.Find(kCuts);
      cuts && (!cuts->is_array() || !std::ranges::all_of(cuts->AsArray(), is_count))) {
    return "needs a list of message counts in \"cuts\", such as [1, 3]";
  }
  if (const Json* later = fault.details.Find(kLaterCuts); later != nullptr && !is_count(*later))
    return "needs a message count of 1 or more in \"later-cuts\"";
  const Json* every = fault.details.Find(kResetEvery);
  const bool is_time = every == nullptr || (every->is_int() && every->AsInt() >= kShortestResetInterval.ns() &&
                                            every->AsInt() <= kYear.ns());
  return is_time ? ProblemWithNodes(fault, nodes) : "needs a time of 1ms or more in \"every\"";
}

std::string ResetsInWords(const Fault& fault) {
  const Json* every = fault.details.Find(kResetEvery);
  const std::vector<int64_t> cuts = CutsOf(fault);
  return Concat(NodesInWords(fault), every == nullptr ? "" : Concat(", every ", RoundedText(Duration(every->AsInt()))),
                cuts.empty() ? "" : ", then new connections after message ", absl::StrJoin(cuts, ", "),
                LaterCutsOf(fault) == 0 ? "" : Concat(", then each connection after message ", LaterCutsOf(fault)));
}

absl::StatusOr<NemesisRecord> ResetConnections(const Fault& fault, Cluster& cluster) {
  Json reset = ActOnNodes(fault, cluster, "reset", [&](uint32_t node) { return cluster.ResetConnections(node); });
  if (!reset.AsObject().empty()) cluster.TookPlace(Concat("reset ", fault.kind));
  if (const Json* every = fault.details.Find(kResetEvery)) {
    cluster.Later(Duration(every->AsInt()),
                  [fault](Cluster& later) { return ResetConnections(fault, later).status(); });
  }
  return NemesisRecord{fault.kind, std::move(reset)};
}

absl::StatusOr<NemesisRecord> StartResets(const Fault& fault, Cluster& cluster) {
  ActOnNodes(fault, cluster, "", [&](uint32_t node) {
    cluster.CutNewConnections(node, CutsOf(fault), LaterCutsOf(fault));
    return true;
  });
  return ResetConnections(fault, cluster);
}

// The end also cancels the repetition (Cluster::Later).
absl::StatusOr<NemesisRecord> StopResets(const Fault&, Cluster& cluster) {
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    if (cluster.Concerns(node)) cluster.CutNewConnections(node, {}, 0);
  }
  return NemesisRecord{Json(), "resets-ended"};
}

}  // namespace

extern constinit const Nemesis kResetNemesis{
    .name = nemesis_name::kReset,
    .noun = "reset",
    .excluded_by = "network",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("reset", options); },
    .begin = {.f = "start-resets",
              .example = R"({"at": 0, "f": "start-resets", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes every cuts later-cuts",
              .apply = StartResets,
              .draw = DrawResets,
              .problem = ProblemWithResets,
              .words = ResetsInWords},
    .end = {.f = "stop-resets", .example = R"({"at": 0, "f": "stop-resets"})", .apply = StopResets},
    .is_standard = true,
    .is_of_network = true,
    .verb = "reset",
};

}  // namespace gyre
