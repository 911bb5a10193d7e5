// Pauses: the programs of some nodes stand still for a while, as by SIGSTOP. Their kernels go on.
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

absl::StatusOr<NemesisRecord> Pause(const Fault& fault, Cluster& cluster) {
  Json paused = ActOnNodes(fault, cluster, "paused", [&](uint32_t node) { return cluster.Pause(node); });
  if (!paused.AsObject().empty()) cluster.TookPlace(Concat("pause ", fault.kind));
  return NemesisRecord{fault.kind, std::move(paused)};
}

absl::StatusOr<NemesisRecord> Resume(const Fault&, Cluster& cluster) {
  return NemesisRecord{"all", ActOnAll(cluster, "resumed", [&](uint32_t node) { return cluster.Resume(node); })};
}

}  // namespace

extern constinit const Nemesis kPauseNemesis{
    .name = "pause",
    .noun = "pause",
    .excluded_by = "pause",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("pause", options); },
    .begin = {.f = act_name::kPause,
              .example = R"({"at": 0, "f": "pause", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = Pause,
              .draw = DrawNodes,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = act_name::kResume, .example = R"({"at": 0, "f": "resume"})", .apply = Resume},
    .is_standard = true,
    .is_outage = true,
    .verb = "pause",
};

}  // namespace gyre
