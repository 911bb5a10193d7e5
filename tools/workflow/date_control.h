// Tests whether a failure comes from the default date, as an expired token or licence does. One thread.
#pragma once

#include <string>

#include "tools/run/config.h"
#include "tools/run/run_result.h"

namespace gyre {

// Runs a test of servers again if it has failed without faults. If it passes at today's date, `result` becomes unknown.
// `directory` has the run's files, or is empty.
void WithdrawIfDateFails(const RunConfig& config, const std::string& directory, RunResult* result);

}  // namespace gyre
