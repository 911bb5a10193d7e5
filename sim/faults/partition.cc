// Partitions: nodes do not hear each other for a while. Who does not hear whom is a grudge (sim/net/partition.h).
#include <algorithm>
#include <map>

#include "absl/strings/str_join.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"
#include "sim/net/partition.h"

namespace gyre {
namespace {

constexpr char kGrudge[] = "grudge";

// Links that fail one way are common in real networks, and Maelstrom has none.
bool IsUsual(const PartitionKind& kind) { return kind.in_maelstrom || kind.name == std::string_view("one-way"); }

// The kinds to draw from: those that were asked for, or else the usual ones, as far as they can cut so many nodes.
std::vector<const PartitionKind*> KindsOf(const NemesisOptions& options, size_t node_count) {
  std::vector<const PartitionKind*> kinds;
  for (const std::string& name : options.partition_kinds) {
    kinds.push_back(FindPartitionKind(name));
    CHECK_THAT(kinds.back() != nullptr, name);
  }
  if (kinds.empty()) {
    for (const PartitionKind& kind : PartitionKinds()) {
      if (IsUsual(kind)) kinds.push_back(&kind);
    }
  }
  std::erase_if(kinds, [&](const PartitionKind* kind) { return node_count < kind->fewest_nodes; });
  return kinds;
}

std::vector<std::string> PartitionCoverage(const NemesisOptions& options, size_t node_count) {
  std::vector<std::string> names;
  for (const PartitionKind* kind : KindsOf(options, node_count)) names.push_back(Concat("partition ", kind->name));
  return names;
}

void DrawGrudge(const std::vector<std::string>& nodes, const NemesisOptions& options, Draw& draw, Fault* fault) {
  const std::vector<const PartitionKind*> kinds = KindsOf(options, nodes.size());
  const PartitionKind& kind = *kinds[draw.Below(kinds.size())];
  fault->kind = kind.name;
  Json::Object grudge;
  for (const auto& [node, dropped] : kind.make(nodes, draw)) {
    grudge.emplace_back(node, Json::Array(dropped.begin(), dropped.end()));
  }
  fault->details.Set(kGrudge, std::move(grudge));
}

std::string ProblemWithGrudge(const Fault& fault, const std::vector<std::string>& nodes) {
  const Json* grudge = fault.details.Find(kGrudge);
  if (grudge == nullptr || !grudge->is_object()) return "needs \"grudge\"";
  for (const auto& [node, dropped] : grudge->AsObject()) {
    if (std::find(nodes.begin(), nodes.end(), node) == nodes.end() || !AreNames(&dropped, nodes)) {
      return "has a \"grudge\" that is not a map of the run's nodes";
    }
  }
  return "";
}

Grudge GrudgeOf(const Fault& fault) {
  Grudge grudge;
  for (const auto& [node, dropped] : fault.details.Find(kGrudge)->AsObject()) {
    grudge.emplace_back(node, std::vector<std::string>());
    for (const Json& name : dropped.AsArray()) grudge.back().second.push_back(name.AsString());
  }
  return grudge;
}

absl::StatusOr<NemesisRecord> StartPartition(const Fault& fault, Cluster& cluster) {
  cluster.Partition(GrudgeOf(fault), Concat("partition ", fault.kind));
  return NemesisRecord{fault.kind, Json::Array{"isolated", *fault.details.Find(kGrudge)}};
}

absl::StatusOr<NemesisRecord> StopPartition(const Fault&, Cluster& cluster) {
  cluster.EndPartition();
  return NemesisRecord{Json(), "network-healed"};
}

// "n0 n3 do not hear n1 n2 n4", and of two groups that are apart "n0 n3 | n1 n2 n4"
std::string PartitionInWords(const Fault& fault) {
  std::map<std::vector<std::string>, std::vector<std::string>> deaf;  // by whom they do not hear
  for (auto [node, dropped] : GrudgeOf(fault)) {
    std::sort(dropped.begin(), dropped.end());
    if (!dropped.empty()) deaf[dropped].push_back(node);
  }
  if (deaf.size() == 2) {
    const auto& [first, of_first] = *deaf.begin();
    const auto& [second, of_second] = *deaf.rbegin();
    if (first == of_second && second == of_first) {
      return Concat(absl::StrJoin(first, " "), " | ", absl::StrJoin(second, " "));
    }
  }
  std::string words;
  for (const auto& [dropped, nodes] : deaf) {
    words += Concat(words.empty() ? "" : "; ", absl::StrJoin(nodes, " "), " cannot receive from ",
                    absl::StrJoin(dropped, " "));
  }
  return words;
}

}  // namespace

extern constinit const Nemesis kPartitionNemesis{
    .name = nemesis_name::kPartition,
    .noun = "partition",
    .effect = "Drops the messages between some nodes",
    .excluded_by = "network",
    .coverage = PartitionCoverage,
    .begin = {.f = act_name::kStartPartition,
              .example = R"({"at": 0, "f": "start-partition", "kind": "one", "grudge": {"n1": ["n2"]}})",
              .members = "grudge",
              .apply = StartPartition,
              .draw = DrawGrudge,
              .problem = ProblemWithGrudge,
              .words = PartitionInWords},
    .end = {.f = act_name::kStopPartition, .example = R"({"at": 0, "f": "stop-partition"})", .apply = StopPartition},
    .is_standard = true,
    .is_outage = true,
    .is_of_network = true,
    .verb = "partition",
};

}  // namespace gyre
