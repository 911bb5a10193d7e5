// Hints for a program that may work in a shell but not as a node. Hints depend on the caller's files and environment
// variables, so they are printed but not stored. One thread.
#pragma once

#include <string>

#include "tools/run/run_result.h"

namespace gyre {

// Returns a "Hint: ..." line, or "". `directory` has the nodes' logs, and is empty if they were not kept.
// Without `has_report`, the hint may instead quote a crash, which a report would show.
std::string HintFor(const RunConfig& config, const RunResult& result, const std::string& directory,
                    bool has_report = false);

}  // namespace gyre
