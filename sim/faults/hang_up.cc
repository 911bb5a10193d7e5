// Hang-ups: clients close their connections in the middle of some requests, as after a timeout or a cancellation.
// sim/net/hang_ups.h chooses the requests and the moments.
#include <algorithm>

#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kFrom[] = "from";

std::string ProblemWithHangUps(const Fault& fault, const std::vector<std::string>& nodes) {
  const Json* from = fault.details.Find(kFrom);
  return from == nullptr || AreNames(from, nodes) ? ProblemWithNodes(fault, nodes)
                                                  : "needs a list of the run's nodes in \"from\"";
}

Json::Array CallersIn(const Fault& fault) {
  return fault.details.Find(kFrom) ? fault.details.Find(kFrom)->AsArray() : Json::Array();
}

std::string HangUpsInWords(const Fault& fault) {
  std::string callers;
  for (const Json& name : CallersIn(fault)) callers += Concat(" ", name.AsString());
  return Concat(NodesInWords(fault), callers.empty() ? "" : ", by", callers);
}

absl::StatusOr<NemesisRecord> StartHangUps(const Fault& fault, Cluster& cluster) {
  std::set<uint32_t> from;
  for (const Json& name : CallersIn(fault)) {
    from.insert(static_cast<uint32_t>(std::ranges::find(cluster.nodes(), name.AsString()) - cluster.nodes().begin()));
  }
  const auto start = [&](uint32_t node) { return cluster.SetHangUps(node, true, from); };
  return NemesisRecord{fault.kind, ActOnNodes(fault, cluster, "clients-hang-up", start)};
}

absl::StatusOr<NemesisRecord> StopHangUps(const Fault&, Cluster& cluster) {
  const auto stop = [&](uint32_t node) { return cluster.SetHangUps(node, false, {}); };
  return NemesisRecord{"all", ActOnAll(cluster, "as-before", stop)};
}

}  // namespace

extern constinit const Nemesis kHangUpNemesis{
    .name = nemesis_name::kHangUp,
    .noun = "hang-up",
    .effect = "Closes a client's connection in the middle of a request",
    .excluded_by = "network",
    .coverage = [](const NemesisOptions&, size_t) { return std::vector<std::string>{nemesis_name::kHangUp}; },
    .begin = {.f = "start-hang-ups",
              .example = R"({"at": 0, "f": "start-hang-ups", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes from",
              .apply = StartHangUps,
              .draw = DrawNodes,
              .problem = ProblemWithHangUps,
              .words = HangUpsInWords},
    .end = {.f = "stop-hang-ups", .example = R"({"at": 0, "f": "stop-hang-ups"})", .apply = StopHangUps},
    .is_standard = true,
    .is_of_network = true,
};

}  // namespace gyre
