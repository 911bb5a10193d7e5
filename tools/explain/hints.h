// Hints for a run whose program does not work as a node, though it may in a shell. They depend on the caller's files
// and variables, so they are printed and not stored. One thread.
#pragma once

#include <string>

#include "tools/run/run.h"

namespace gyre {

// A line "Hint: ...", or nothing. `directory` has the logs of the run's nodes; empty: they were not kept.
std::string HintFor(const RunConfig& config, const RunResult& result, const std::string& directory);

}  // namespace gyre
