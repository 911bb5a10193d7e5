// Draws single faults for the episode scheduler (episodes.h): against a chosen node, a link, or a group of replicas.
// Plain functions, any thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/faults/episode_config.h"

namespace gyre {

// The nodes of `group` that the nemesis may target.
NodeNameList CandidatesIn(const NodeNameList& group, const Nemesis& nemesis, const EpisodeConfig& config);

// The start of a fault. Without a `target`, it affects one node, a minority, a majority or all of `candidates`.
// REQUIRES: `candidates` is not empty, and contains `target`.
Fault DrawAimedFault(const Nemesis& nemesis, const NodeNameList& candidates, const std::optional<std::string>& target,
                     const EpisodeConfig& config, Draw& draw);

// Makes the partition cut `node` off from all others.
void Isolate(const std::string& node, const EpisodeConfig& config, Fault* partition);

// The "cuts" of a reset.
Json DrawCuts(Draw& draw);

// The faults that end `begun`, at `at` or soon after.
std::vector<Fault> DrawEndOf(const Fault& begun, Duration at, const EpisodeConfig& config, Draw& draw);

}  // namespace gyre
