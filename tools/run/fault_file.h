// Files of faults written by hand (--faults): an object each, as sim/faults/fault_plan.h reads it from run.json, and
// more strictly, since people make mistakes. Pure, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/faults/fault_plan.h"

namespace gyre {

// The faults, which may be in any order of time, by time. A time is a whole number of nanoseconds or has a unit: "2s",
// "250ms". Refused are members that are misspelt or of another fault, and numbers that must have been meant in another
// unit. Errors begin with "FILE:LINE: ", or with "FILE: " if they are about the whole file.
absl::StatusOr<std::vector<Fault>> ParseFaults(std::string_view text, std::string_view file,
                                               const std::vector<std::string>& nodes);
// One fault of such a file.
absl::StatusOr<Fault> ParseFault(absl::StatusOr<Json> json, const std::vector<std::string>& nodes);

// The fault's "for", unless that is a comment. Otherwise nullptr.
const Json* DurationIn(const Json& fault);

}  // namespace gyre
