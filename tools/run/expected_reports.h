// Decides whether a test expects a sanitizer's report of its child process, as a death test does. One thread.
#pragma once

#include "tools/run/run.h"

namespace gyre {

// Removes the expected reports from a result of `gyre run`, and checks the result again. Makes a run for each child
// process with a report, up to the first whose report is not expected. `given` are the surroundings of `result`.
void DropExpectedReports(const RunConfig& config, const RunSurroundings& given, RunResult* result);

}  // namespace gyre
