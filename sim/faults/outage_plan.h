// The plan of faults: consecutive seeds go through each node with each kind of fault, and then through pairs of these.
// The plan follows from the configuration, and a seed finds its part from its number (docs/internals/faults.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/faults/fault_scheduler.h"

namespace gyre {

struct PlanEntry {
  enum class Aim : uint8_t { kNode, kLeader, kAll, kClients };

  std::string name;  // for people: "db lag into"
  const Nemesis* kind = nullptr;
  std::string_view way;  // the direction or form of the fault; may be empty
  bool is_long = false;
  NodeNameList group;  // the replicas that the kind may affect
  Aim aim = Aim::kNode;
  std::string node;  // for kNode
};

// The `way` of an entry that is a series of crashes (crash_tour.h).
inline constexpr std::string_view kAtFileChanges = "at file changes";
// Joins the names of a pair.
inline constexpr char kSurgeEntry[] = "clients surge";
inline constexpr std::string_view kPairSeparator = " + ";

// One episode of a seed.
struct PlanStep {
  PlanEntry entry;
  std::optional<PlanEntry> second = {};
  std::optional<PlanEntry> inside = {};  // a short entry during a long one
  bool may_end_early = true;  // a long entry, if the system is busy while idle; the entry then does not count as tried
};

// The short entries in their order, and then the long ones. Among both, the optional kinds come last.
std::vector<PlanEntry> PlanOf(const EpisodeConfig& config);
// Empty for the seeds that have only random faults.
std::vector<PlanStep> StepsOf(uint64_t seed, const std::vector<PlanEntry>& plan, const EpisodeConfig& config);
// The number of consecutive seeds that try each entry alone.
uint64_t SeedsOfPlan(const std::vector<PlanEntry>& plan, const EpisodeConfig& config);
// The kinds from which a seed draws its other faults. Optional kinds join once the plan has tried each one alone.
std::vector<const Nemesis*> RandomKindsOf(uint64_t seed, const EpisodeConfig& config);
// Whether the seed should crash a server during its first start, which is an optional fault too. Returns the number of
// earlier seeds that do.
std::optional<uint64_t> StartCrashNumberOf(uint64_t seed, const EpisodeConfig& config);

// The nodes at which the entry may aim, and on which it would have an effect.
NodeNameList TargetsOf(const PlanEntry& entry, const EpisodeConfig& config, const SystemView& view);

// `node` is one of TargetsOf.
Fault DrawPlannedFault(const PlanEntry& entry, const std::string& node, const EpisodeConfig& config, Draw& draw);

}  // namespace gyre
