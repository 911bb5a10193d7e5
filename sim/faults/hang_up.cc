// Hang-ups: clients close their connections in the middle of some requests, as after a timeout or a cancellation.
// sim/net/hang_ups.h chooses the requests and the moments.
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

absl::StatusOr<NemesisRecord> StartHangUps(const Fault& fault, Cluster& cluster) {
  const auto start = [&](uint32_t node) { return cluster.SetHangUps(node, true); };
  return NemesisRecord{fault.kind, ActOnNodes(fault, cluster, "clients-hang-up", start)};
}

absl::StatusOr<NemesisRecord> StopHangUps(const Fault&, Cluster& cluster) {
  const auto stop = [&](uint32_t node) { return cluster.SetHangUps(node, false); };
  return NemesisRecord{"all", ActOnAll(cluster, "as-before", stop)};
}

}  // namespace

extern constinit const Nemesis kHangUpNemesis{
    .name = nemesis_name::kHangUp,
    .noun = "hang-up",
    .excluded_by = "network",
    .coverage = [](const NemesisOptions&, size_t) { return std::vector<std::string>{nemesis_name::kHangUp}; },
    .begin = {.f = "start-hang-ups",
              .example = R"({"at": 0, "f": "start-hang-ups", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = StartHangUps,
              .draw = DrawNodes,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = "stop-hang-ups", .example = R"({"at": 0, "f": "stop-hang-ups"})", .apply = StopHangUps},
    .is_standard = true,
    .is_of_network = true,
};

}  // namespace gyre
