// Power failures: the machines of some nodes stop at once, and each comes back after a time of its own. What was not
// synced may be gone from their disks (docs/internals/disk-and-files.md), and nobody closes their connections.
#include <algorithm>

#include "sim/base/concat.h"
#include "sim/faults/crash_point.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

void DrawFailure(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  DrawNodes(nodes, options, draw, fault);
  DrawCrashPoint(options, draw, fault);
}

std::string ProblemWithFailure(const Fault& fault, const std::vector<std::string>& nodes) {
  const std::string problem = ProblemWithNodes(fault, nodes);
  return problem.empty() ? ProblemWithCrashPoint(fault) : problem;
}

absl::StatusOr<NemesisRecord> Fail(const Fault& fault, Cluster& cluster) {
  const uint64_t changes = CrashPointOf(fault);
  Json failed = ActOnNodes(fault, cluster, changes > 0 ? "fails-at-change" : "failed", [&](uint32_t node) {
    return cluster.End(node, CrashOf(fault));
  });
  if (!failed.AsObject().empty()) cluster.TookPlace(Concat("power ", fault.kind));
  return NemesisRecord{fault.kind, std::move(failed)};
}

// Of an end: whom it concerns; all, if it does not say.
bool Concerns(const Fault& fault, const std::string& node) {
  const Json* nodes = fault.details.Find(kNodes);
  if (nodes == nullptr) return true;
  return std::find(nodes->AsArray().begin(), nodes->AsArray().end(), Json(node)) != nodes->AsArray().end();
}

absl::StatusOr<NemesisRecord> Restore(const Fault& fault, Cluster& cluster) {
  absl::Status status;
  Json started = ActOnAll(cluster, "started", [&](uint32_t node) {
    if (!status.ok() || !Concerns(fault, cluster.nodes()[node])) return false;
    const absl::StatusOr<bool> done = cluster.RestorePower(node);
    status = done.status();
    return done.value_or(false);
  });
  if (!status.ok()) return status;
  return NemesisRecord{"all", std::move(started)};
}

// One end for each node that has failed, within half an interval or 2 s.
std::vector<Fault> OneByOne(const Fault& end, const Fault& begun, const NemesisOptions& options, Draw& draw) {
  const uint64_t longest = static_cast<uint64_t>(std::max<int64_t>(options.interval.value_or(Seconds(4)).ns() / 2, 1));
  std::vector<Fault> ends;
  for (const Json& node : begun.details.Find(kNodes)->AsArray()) {
    ends.push_back(end);
    ends.back().at = end.at + Duration(static_cast<int64_t>(draw.Below(longest)));
    ends.back().details.Set(kNodes, Json::Array{node});
  }
  return ends;
}

}  // namespace

extern constinit const Nemesis kPowerNemesis{
    .name = nemesis_name::kPower,
    .noun = "power failure",
    .effect = "Cuts the power, which loses writes that were not synced",
    .excluded_by = "kill",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("power", options); },
    .begin = {.f = act_name::kPowerOff,
              .example = R"({"at": 0, "f": "power-off", "kind": "one", "nodes": ["n1"]})",
              .members = "nodes changes site",
              .apply = Fail,
              .draw = DrawFailure,
              .problem = ProblemWithFailure,
              .words = CrashInWords},
    .end = {.f = "power-on",
            .example = R"({"at": 0, "f": "power-on", "nodes": ["n1"]})",
            .members = "nodes",
            .apply = Restore,
            .problem = [](const Fault& fault, const std::vector<std::string>& nodes) {
              return fault.details.Find(kNodes) == nullptr ? std::string() : ProblemWithNodes(fault, nodes);
            },
            .words = [](const Fault& fault) {
              return fault.details.Find(kNodes) == nullptr ? std::string() : NodesInWords(fault);
            },
            .one_by_one = OneByOne},
    .is_outage = true,
    .restarts_nodes = true,
    .disk_use = {.changes = true},
};

}  // namespace gyre
