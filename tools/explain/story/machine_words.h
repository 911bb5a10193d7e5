// Describes the properties of the machine that the failure of a test command needs.
#pragma once

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/host/tracee/machine_properties.h"

namespace gyre {

// One clause for each property, to follow "The test fails when". `place_of` returns "build.py:12", or an empty string.
std::vector<std::string> MachineClauses(const std::vector<MachineEvent>& events,
                                        absl::FunctionRef<std::string(const SourceLine&)> place_of);

}  // namespace gyre
