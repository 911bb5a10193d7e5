// The passes of the shrinker, whose table in shrinker.cc has their order. A pass only proposes candidates.
#pragma once

#include <string_view>
#include <vector>

#include "tools/search/aim.h"
#include "tools/search/shrinker.h"

namespace gyre {

// operation_passes.cc
void TryWitness(Shrinker& shrinker);
void AimHangUp(Shrinker& shrinker);
void AimFault(Shrinker& shrinker);
void ShortenTime(Shrinker& shrinker);
void RemoveOperations(Shrinker& shrinker);
void RemoveRetries(Shrinker& shrinker);
void RemoveClients(Shrinker& shrinker);
// `smaller` has fewer nodes than the best run. Moves its operations to clients that keep different nodes apart.
RunConfig WithMovedClients(const Shrinker& shrinker, RunConfig smaller);
inline constexpr size_t kFewOperations = 10;

// fault_passes.cc
void RemoveFaults(Shrinker& shrinker);
void FindThresholds(Shrinker& shrinker);
void RemoveNodes(Shrinker& shrinker);
// The run with the given time limit, and only the faults that are active at some time between `from` and that limit.
RunConfig WithTimeSpan(RunConfig config, Duration from, Duration limit);

// decision_passes.cc
void CalmNetwork(Shrinker& shrinker);
void RemoveDecisions(Shrinker& shrinker);
void RemoveDelays(Shrinker& shrinker);
void LowerDraws(Shrinker& shrinker);
// The run with constant delays, and without losses and duplicates.
RunConfig WithCalmNetwork(RunConfig config, const Trial& trial);
// The decisions of a kind that a pass may remove.
std::vector<const TakenDecision*> ItemsOf(const RunConfig& config, const Trial& trial, std::string_view kind);
// The run in which all decisions of a kind have the value `otherwise`, except for `kept` and those of the setup.
RunConfig WithOnly(const RunConfig& config, const Trial& trial, std::string_view kind, int64_t otherwise,
                   std::vector<Decision> kept);
// Each draw of a workload program that is not zero, and its position among the draws of its operation.
std::vector<std::pair<size_t, Decision>> NonzeroDrawsOf(const RunConfig& config, const Trial& trial);
// Scales weights to probabilities for Minimize, so that about `expected` items are needed.
std::vector<double> NeedOf(std::vector<double> weights, double expected);

// pause_passes.cc
void TryLongestPauses(Shrinker& shrinker);
void RemovePauses(Shrinker& shrinker);
void RemovePauseSites(Shrinker& shrinker);
void TrySinglePauses(Shrinker& shrinker);
void ShortenPauses(Shrinker& shrinker);
// The disturbances of a run with containers count as pauses.
std::vector<Pause> PausesIn(const Trial& trial);
// A run with more pauses than this keeps their lengths.
inline constexpr size_t kMaxShortenedPauses = 12;

}  // namespace gyre
