// How a user's command ended, and what it may have missed in the simulation. Texts for people. One thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tools/run/run.h"

namespace gyre {

// "./test ended with status 1.", or why it did not end, in several lines. Not escaped. REQUIRES: LoneTestOf(config).
std::string EndOfCommand(const RunConfig& config, const RunResult& result);

// A line "Hint: ..." if it tried to reach another machine, or a service that this machine has now; else nothing.
std::string HintForCommand(const RunConfig& config, const RunResult& result);

// Names the caller's secrets that a command with this environment did not get; empty if there are none. With `output`,
// only those that it mentions.
std::string HintOfWithheldSecrets(const Environment& env, std::optional<std::string_view> output = std::nullopt);

}  // namespace gyre
