// How a user's command ended, and what it may have missed in the simulation. Texts for people. One thread.
#pragma once

#include <string>

#include "tools/run/run.h"

namespace gyre {

// "./test ended with status 1.", or why it did not end, in several lines. Not escaped. REQUIRES: config.command.
std::string EndOfCommand(const RunConfig& config, const RunResult& result);

// A line "Hint: ..." if it tried to reach another machine, or a service that this machine has now; else nothing.
std::string HintForCommand(const RunResult& result);

}  // namespace gyre
