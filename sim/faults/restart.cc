// Graceful restarts: some nodes get SIGTERM, then SIGKILL after a grace period, and start again later with their files.
// A replacement also gives them new addresses, a reassignment the old addresses of other nodes, and an upgrade a new
// version.
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr Duration kCheckForExitEvery = Milliseconds(50);

template <Successor kSuccessor>
absl::StatusOr<NemesisRecord> StopNodes(const Fault& fault, Cluster& cluster) {
  Json stopped = ActOnNodes(fault, cluster, "stopping", [&](uint32_t node) { return cluster.Stop(node, kSuccessor); });
  const char* const name = NemesisOf(fault).name;
  if (!stopped.AsObject().empty()) cluster.TookPlace(Concat(name, " ", fault.kind));
  return NemesisRecord{fault.kind, std::move(stopped)};
}

absl::Status StartOnceStopped(uint32_t node, Successor successor, Cluster& cluster) {
  if (!cluster.IsStoppedFor(node, successor)) return absl::OkStatus();
  if (cluster.IsKilled(node)) return cluster.Start(node, Files::kKept).status();
  cluster.Later(kCheckForExitEvery, [=](Cluster& later) { return StartOnceStopped(node, successor, later); });
  return absl::OkStatus();
}

template <Successor kSuccessor>
absl::StatusOr<NemesisRecord> StartStopped(const Fault&, Cluster& cluster) {
  Json::Object done;
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    if (!cluster.Concerns(node) || !cluster.IsStoppedFor(node, kSuccessor)) continue;
    done.emplace_back(cluster.nodes()[node], cluster.IsKilled(node) ? "started" : "starts after its exit");
    if (const absl::Status status = StartOnceStopped(node, kSuccessor, cluster); !status.ok()) return status;
  }
  return NemesisRecord{"all", std::move(done)};
}

}  // namespace

extern constinit const Nemesis kReassignNemesis{
    .name = "reassign",
    .noun = "address reassignment",
    .effect = "Restarts nodes at the old addresses of other nodes",
    .excluded_by = "stop",
    .coverage =
        [](const NemesisOptions& options, size_t count) {
          return count > 1 ? CoverageOfChoices("reassign", options) : std::vector<std::string>();
        },
    .begin = {.f = "release-address",
              .example = R"({"at": 0, "f": "release-address", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = StopNodes<Successor::kUsedAddress>,
              .draw = DrawNodes,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = "reassign-address",
            .example = R"({"at": 0, "f": "reassign-address"})",
            .apply = StartStopped<Successor::kUsedAddress>},
    .is_optional = true,
    .is_outage = true,
    .restarts_nodes = true,
    .changes_address = true,
    .verb = "reassign",
};

extern constinit const Nemesis kReplaceNemesis{
    .name = "replace",
    .noun = "replace",
    .effect = "Restarts nodes at new addresses",
    .excluded_by = "stop",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("replace", options); },
    .begin = {.f = "remove",
              .example = R"({"at": 0, "f": "remove", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = StopNodes<Successor::kNewAddress>,
              .draw = DrawNodes,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = "recreate", .example = R"({"at": 0, "f": "recreate"})", .apply = StartStopped<Successor::kNewAddress>},
    .is_optional = true,
    .is_outage = true,
    .restarts_nodes = true,
    .changes_address = true,
    .verb = "replace",
};

extern constinit const Nemesis kRestartNemesis{
    .name = nemesis_name::kRestart,
    .noun = "restart",
    .effect = "Stops nodes gracefully, and starts them again",
    .excluded_by = "stop",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("restart", options); },
    .begin = {.f = "stop",
              .example = R"({"at": 0, "f": "stop", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = StopNodes<Successor::kSame>,
              .draw = DrawNodes,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = "restart", .example = R"({"at": 0, "f": "restart"})", .apply = StartStopped<Successor::kSame>},
    .is_standard = true,
    .is_outage = true,
    .restarts_nodes = true,
    .verb = "stop",
};

extern constinit const Nemesis kUpgradeNemesis{
    .name = "upgrade",
    .noun = "upgrade",
    .effect = "Switches nodes to the new version, one at a time",
    .excluded_by = "",
    .coverage = [](const NemesisOptions&, size_t) { return std::vector<std::string>{"upgrade one"}; },
    .begin = {.f = "start-upgrade",
              .example = R"({"at": 0, "f": "start-upgrade", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = StopNodes<Successor::kNewVersion>,
              .draw = DrawOneNode,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = "finish-upgrade",
            .example = R"({"at": 0, "f": "finish-upgrade"})",
            .apply = StartStopped<Successor::kNewVersion>},
    .is_outage = true,
    .restarts_nodes = true,
    .changes_version = true,
    .verb = "upgrade",
};

}  // namespace gyre
