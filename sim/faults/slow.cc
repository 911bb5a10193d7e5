// Slow nodes: for a while each step of some nodes takes 10 to 100 times as long, as on an overloaded machine. Their
// clocks and the network are as before.
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"

namespace gyre {
namespace {

constexpr char kTimes[] = "times";
constexpr int64_t kLeastTimes = 10;
constexpr int64_t kMostTimes = 100;
constexpr int64_t kMostInFile = 1'000'000;

void DrawSlowness(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  DrawNodes(nodes, options, draw, fault);
  fault->details.Set(kTimes, DrawMagnitude(kLeastTimes, kMostTimes, draw));
}

std::string ProblemWithSlowness(const Fault& fault, const std::vector<std::string>& nodes) {
  const Json* times = fault.details.Find(kTimes);
  if (times == nullptr || !times->is_int() || times->AsInt() < 1 || times->AsInt() > kMostInFile) {
    return "needs \"times\", from 1 to 1000000";
  }
  return ProblemWithNodes(fault, nodes);
}

// "n1 n2 by 40 times"
std::string SlownessInWords(const Fault& fault) {
  return Concat(NodesInWords(fault), " by ", fault.details.Find(kTimes)->AsInt(), " times");
}

absl::StatusOr<NemesisRecord> SlowDown(const Fault& fault, Cluster& cluster) {
  const int64_t times = fault.details.Find(kTimes)->AsInt();
  Json slowed = ActOnNodes(fault, cluster, "slowed", [&](uint32_t node) { return cluster.SlowDown(node, times); });
  if (!slowed.AsObject().empty()) cluster.TookPlace(Concat("slow ", fault.kind));
  return NemesisRecord{fault.kind, std::move(slowed)};
}

absl::StatusOr<NemesisRecord> SpeedUp(const Fault&, Cluster& cluster) {
  return NemesisRecord{"all", ActOnAll(cluster, "as-before", [&](uint32_t node) { return cluster.SlowDown(node, 1); })};
}

}  // namespace

extern constinit const Nemesis kSlowNemesis{
    .name = nemesis_name::kSlow,
    .noun = "slow",
    .effect = "Makes nodes 10 to 100 times slower",
    .excluded_by = "throttle",
    .coverage = [](const NemesisOptions& options, size_t) { return CoverageOfChoices("slow", options); },
    .begin = {.f = "start-slow",
              .example = R"({"at": 0, "f": "start-slow", "kind": "one", "nodes": ["n1"], "times": 40})",
              .members = "nodes times",
              .apply = SlowDown,
              .draw = DrawSlowness,
              .problem = ProblemWithSlowness,
              .words = SlownessInWords},
    .end = {.f = "stop-slow", .example = R"({"at": 0, "f": "stop-slow"})", .apply = SpeedUp},
    .is_standard = true,
    .sets_level = [](const Fault&) { return true; },
};

}  // namespace gyre
