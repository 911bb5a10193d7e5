// Changes the kinds of fault in the runs that look for a saved failure. Pure functions.
#pragma once

#include <vector>

#include "tools/run/config.h"

namespace gyre {

// The scenario with another kind of fault at the moment of its last one. Only faults that its test injects are used.
std::vector<RunConfig> WithOtherFaults(const RunConfig& scenario);

// `run` is a whole run of the test. It keeps only the kinds of fault that the scenario has.
RunConfig WithKindsOf(const RunConfig& scenario, RunConfig run);

}  // namespace gyre
