// Edits of a run's config. Keys of decisions do not count anything, so any set of edits makes a run. Plain values.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/search/aim.h"
#include "tools/search/cause/cause.h"
#include "tools/search/trial.h"

namespace gyre {

// The kind of decision that delays a message.
inline constexpr char kDelay[] = "delay";

// The key of an override for all decisions of its kind.
inline constexpr char kAnyKey[] = "*";

// A copy of `config` in which the overrides of `kind` are `overrides`.
RunConfig WithOverrides(RunConfig config, std::string_view kind, const std::vector<Decision>& overrides);
// The run with these pauses and no others.
RunConfig WithPauses(RunConfig config, const std::vector<Pause>& pauses);
// The run on the plain machine, except for these decisions.
RunConfig WithMachine(RunConfig config, std::vector<Decision> decisions);
// The run without pauses, on the plain machine.
RunConfig PlainRun(const RunConfig& config);
// The run of a cluster with the default thread schedule.
RunConfig WithoutPauseSchedule(RunConfig config);
// Copies each pause of the schedule `brief` to all nodes, for a run in which the nodes have other parts.
RunConfig WithPausesOnAllNodes(RunConfig config);
// Whether a search has removed decisions from the run.
bool IsReduced(const RunConfig& config);
bool HasShortScript(const RunConfig& config);
bool HasUsersTest(const RunConfig& config);

// The delays before the main phase, if the nodes use sockets. As overrides they keep the expensive start of real
// servers unchanged when a search changes the network.
std::vector<Decision> DelaysOfStart(const Trial& trial);

// Whether a decision is left to chance: delays, losses, threads, services; neither an operation nor a reseed.
bool IsChance(const Decision& decision);

// All as it was in `run` before `from`; chance is drawn anew from there on.
RunConfig Reseeded(const RunConfig& base, const Trial& run, Instant from, uint64_t seed);

}  // namespace gyre
