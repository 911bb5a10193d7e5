// The lines about the serial checker's trials in the summary of a run or of a sweep. Each is empty if it has nothing to
// say. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/loop/coverage.h"

namespace gyre {

// "look.id, look.time", escaped and cut to a few lines.
std::string ListInSummary(const std::set<std::string>& items);
// "buy 25, return 10"
std::string OverlapsText(const TrialsSeen& seen);
// One refusal for each operation.
std::string RetriedText(const TrialsSeen& seen);
// The reasons why a pass says less than it seems to.
std::vector<std::string> WarningsOfTrials(const TrialsSeen& seen);

}  // namespace gyre
