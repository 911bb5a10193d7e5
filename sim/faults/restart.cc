// Graceful restarts: some nodes get SIGTERM, then SIGKILL after a grace period, and start again later with their files.
#include "sim/base/concat.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr Duration kCheckForExitEvery = Milliseconds(50);

absl::StatusOr<NemesisRecord> StopNodes(const Fault& fault, Cluster& cluster) {
  Json stopped = ActOnNodes(fault, cluster, "stopping", [&](uint32_t node) { return cluster.Stop(node); });
  if (!stopped.AsObject().empty()) cluster.TookPlace(Concat("restart ", fault.kind));
  return NemesisRecord{fault.kind, std::move(stopped)};
}

absl::Status StartOnceStopped(uint32_t node, Cluster& cluster) {
  if (!cluster.IsStopped(node)) return absl::OkStatus();
  if (cluster.IsKilled(node)) return cluster.Start(node, Files::kKept).status();
  cluster.Later(kCheckForExitEvery, [node](Cluster& later) { return StartOnceStopped(node, later); });
  return absl::OkStatus();
}

absl::StatusOr<NemesisRecord> StartStopped(const Fault&, Cluster& cluster) {
  Json::Object done;
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    if (!cluster.IsStopped(node)) continue;
    done.emplace_back(cluster.nodes()[node], cluster.IsKilled(node) ? "started" : "starts after its exit");
    if (const absl::Status status = StartOnceStopped(node, cluster); !status.ok()) return status;
  }
  return NemesisRecord{"all", std::move(done)};
}

}  // namespace

extern constinit const Nemesis kRestartNemesis{
    .name = "restart",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("restart", options); },
    .begin = {.f = "stop",
              .example = R"({"at": 0, "f": "stop", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = StopNodes,
              .draw = DrawNodes,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = "restart", .example = R"({"at": 0, "f": "restart"})", .apply = StartStopped},
};

}  // namespace gyre
