// The passes of the shrinker, whose order is in Shrinker::Shrink. A pass only proposes candidates.
#pragma once

#include <string_view>
#include <vector>

#include "tools/search/aim.h"
#include "tools/search/shrinker.h"

namespace gyre {

// A run of this size is readable.
inline constexpr size_t kFewOperations = 10;
inline constexpr size_t kFewFaults = 3;

// removal_passes.cc
void TryWitness(Shrinker& shrinker);
void RemoveClasses(Shrinker& shrinker);
void RemoveSuffix(Shrinker& shrinker);
void RemovePrefix(Shrinker& shrinker);
void RemoveSteps(Shrinker& shrinker);
// A bold guess, which ends at `limit`. If the witness ends with a read, every node gets that read again afterwards.
RunConfig GuessOf(const Shrinker& shrinker, Steps steps, Duration limit);

// scenario_passes.cc
void AimHangUp(Shrinker& shrinker);
void AimFault(Shrinker& shrinker);
void MoveWindows(Shrinker& shrinker);

// time_passes.cc
void EndEarly(Shrinker& shrinker);
void ShortenTime(Shrinker& shrinker);
void CloseGaps(Shrinker& shrinker);
void SeparateFaults(Shrinker& shrinker);
void SeparateAndRound(Shrinker& shrinker);
// The time limit that the failure needs.
Duration HorizonOf(const Shrinker& shrinker);
// False if the run has no script, or if even a correct system may need the time between its faults.
bool MayMoveSteps(const RunConfig& config);

// fault_passes.cc
void SimplifyFaults(Shrinker& shrinker);
void FindThresholds(Shrinker& shrinker);

// node_passes.cc
void RemoveNodes(Shrinker& shrinker);
void RemoveClients(Shrinker& shrinker);

// serial_passes.cc
void KeepLastTrial(Shrinker& shrinker);
void KeepPausesOfPair(Shrinker& shrinker);
void SimplifyTrial(Shrinker& shrinker);
// The operations of all plans. A trial repeats them as often as its experiments need.
size_t CountStepsOfTrials(const Trial& trial);

// argument_pass.cc
void LowerArguments(Shrinker& shrinker);

// decision_passes.cc
void CalmNetwork(Shrinker& shrinker);
void RemoveDecisions(Shrinker& shrinker);
void RemoveDelays(Shrinker& shrinker);
// The run with constant delays, and without losses and duplicates.
RunConfig WithCalmNetwork(RunConfig config, const Trial& trial);
// The decisions of a kind that a pass may remove.
std::vector<const TakenDecision*> ItemsOf(const RunConfig& config, const Trial& trial, std::string_view kind);
// The run in which all decisions of a kind have the value `otherwise`, except for `kept` and those of the setup.
RunConfig WithOnly(const RunConfig& config, const Trial& trial, std::string_view kind, int64_t otherwise,
                   std::vector<Decision> kept);
// Scales weights to probabilities for Minimize, so that about `expected` items are needed.
std::vector<double> NeedOf(std::vector<double> weights, double expected);

// pause_passes.cc
void DropPauseSchedule(Shrinker& shrinker);
void PinBriefPauses(Shrinker& shrinker);
void RemoveBriefPauses(Shrinker& shrinker);
void TryLongestPauses(Shrinker& shrinker);
void RemovePauses(Shrinker& shrinker);
void RemovePauseSites(Shrinker& shrinker);
void TrySinglePauses(Shrinker& shrinker);
void ShortenPauses(Shrinker& shrinker);
// The disturbances of a run with containers count as pauses.
std::vector<Pause> PausesIn(const Trial& trial);
// The decisions in which the run's machine differs from the plain machine.
std::vector<Decision> MachineOf(const Trial& trial);
// Resets whole properties of the machine, but keeps those of a shared start.
void ResetProperties(Shrinker& shrinker);
// Resets all that the failure does not need, down to single uses of a property.
void ResetMachine(Shrinker& shrinker);
// A run with more pauses than this keeps their lengths.
inline constexpr size_t kMaxShortenedPauses = 12;

void CutLongOutage(Shrinker& shrinker);
void DropStartCrash(Shrinker& shrinker);

}  // namespace gyre
