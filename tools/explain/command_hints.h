// Describes how a user's command exited, and what it may have needed that the simulation lacks. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "tools/run/run_result.h"

namespace gyre {

// "The command exited with status 1.", or why it did not exit, in several lines. Not escaped.
// REQUIRES: the run has a standalone node.
std::string EndOfCommand(const RunConfig& config, const RunResult& result);

// A "Hint: ..." line if the command tried to reach another host or a service of this machine, or to write to a
// read-only directory. Otherwise empty.
std::string HintForCommand(const RunConfig& config, const RunResult& result);

// A hint that names the secret environment variables withheld from the command, or empty if there are none. With
// `output`, names only the variables that the output mentions.
std::string HintOfWithheldSecrets(const Environment& env, std::optional<std::string_view> output = std::nullopt);

// For a search in which all `seeds` passed: says if they are too few, and how to try more. `is_cut`: the time budget
// ended the search. May be empty.
std::string AdviceAfterPass(const RunConfig& config, uint64_t seeds, bool is_cut);

// A line for a pass whose RunResult::paused_threads is false.
inline constexpr char kNoPausesNote[] = "No thread was paused. To test for races, add --thread-schedule brief.\n";
// A "Warning: ..." line for a pass, given RunResult::unpaused. Empty if there are no such programs.
std::string UnpausedWarning(const std::set<std::string>& programs);

// Lines about the Docker engine. `use` has the sums of all seeds.
std::string DockerTotals(const RunConfig& config, const DockerUse& use);
std::string DockerNotes(const RunConfig& config, const DockerUse& use, bool has_passed);

}  // namespace gyre
