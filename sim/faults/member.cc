// Membership: a node is asked to leave the cluster. When it has, it ends, and later joins as a new one, with empty
// files.
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

absl::StatusOr<NemesisRecord> Leave(const Fault& fault, Cluster& cluster) {
  Json asked = ActOnNodes(fault, cluster, "asked-to-leave", [&](uint32_t node) {
    return cluster.AskToLeave(node, [node](Cluster& then) {
      if (then.Remove(node)) then.TookPlace("member one");
      return absl::OkStatus();
    });
  });
  return NemesisRecord{fault.kind, std::move(asked)};
}

absl::StatusOr<NemesisRecord> Join(const Fault&, Cluster& cluster) {
  Json::Object done;
  for (uint32_t node = 0; node < cluster.nodes().size(); ++node) {
    if (!cluster.Concerns(node)) continue;
    const std::string& name = cluster.nodes()[node];
    const absl::StatusOr<bool> joins = cluster.Join(node);
    if (!joins.ok()) return joins.status();
    if (*joins) {
      done.emplace_back(name, "joins");
    } else if (cluster.IsLeaving(node)) {
      cluster.AskToLeave(node, [node](Cluster& then) {
        if (then.Remove(node)) then.TookPlace("member one");
        return then.Join(node).status();
      });
      done.emplace_back(name, "joins as soon as it has left");
    }
  }
  return NemesisRecord{"all", std::move(done)};
}

}  // namespace

extern constinit const Nemesis kMemberNemesis{
    .name = "member",
    .noun = "member",
    .effect = "Asks a node to leave the cluster and to join it again",
    .excluded_by = "stop",
    .coverage = [](const NemesisOptions&, size_t node_count) {
      return node_count > 1 ? std::vector<std::string>{"member one"} : std::vector<std::string>();
    },
    .begin = {.f = "leave",
              .example = R"({"at": 0, "f": "leave", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes",
              .apply = Leave,
              .draw = DrawOneNode,
              .problem = ProblemWithNodes,
              .words = NodesInWords},
    .end = {.f = "join", .example = R"({"at": 0, "f": "join"})", .apply = Join},
    .is_outage = true,
    .needs_operator = [](const Fault& fault) { return std::string(IsBeginning(fault) ? "a membership change" : ""); },
};

}  // namespace gyre
