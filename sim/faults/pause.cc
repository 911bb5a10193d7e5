// Pauses: the programs of some nodes stand still for a while, as by SIGSTOP. Their kernels go on. In another
// form the clients are idle instead, so that idle timeouts and keepalives fire.
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

std::string ProblemWithPause(const Fault& fault, const std::vector<std::string>& nodes) {
  if (!IdlesClients(fault)) return ProblemWithNodes(fault, nodes);
  const bool is_valid = *fault.details.Find(kClients) == Json(true) && fault.details.Find(kNodes) == nullptr;
  return is_valid ? "" : R"(needs true in "clients", and then has no "nodes")";
}

absl::StatusOr<NemesisRecord> Pause(const Fault& fault, Cluster& cluster) {
  if (IdlesClients(fault)) {
    cluster.IdleClients();
    cluster.TookPlace(Concat("pause ", fault.kind));
    return NemesisRecord{fault.kind, "clients-idle"};
  }
  Json paused = ActOnNodes(fault, cluster, "paused", [&](uint32_t node) { return cluster.Pause(node); });
  if (!paused.AsObject().empty()) cluster.TookPlace(Concat("pause ", fault.kind));
  return NemesisRecord{fault.kind, std::move(paused)};
}

absl::StatusOr<NemesisRecord> Resume(const Fault&, Cluster& cluster) {
  cluster.EndIdleClients();
  return NemesisRecord{"all", ActOnAll(cluster, "resumed", [&](uint32_t node) { return cluster.Resume(node); })};
}

}  // namespace

extern constinit const Nemesis kPauseNemesis{
    .name = "pause",
    .noun = "pause",
    .effect = "Freezes nodes, like SIGSTOP",
    .excluded_by = "pause",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("pause", options); },
    .begin = {.f = act_name::kPause,
              .example = R"({"at": 0, "f": "pause", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes clients",
              .apply = Pause,
              .draw = DrawNodes,
              .problem = ProblemWithPause,
              .words =
                  [](const Fault& fault) {
                    return IdlesClients(fault) ? "the requests of all clients" : NodesInWords(fault);
                  }},
    .end = {.f = act_name::kResume, .example = R"({"at": 0, "f": "resume"})", .apply = Resume},
    .is_standard = true,
    .is_outage = true,
    .verb = "pause",
};

}  // namespace gyre
