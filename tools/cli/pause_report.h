// Prints the pauses that explain a failure, for `gyre run`, `bisect` and `shrink`. One thread.
#pragma once

#include <string>

#include "tools/workflow/pause_cause.h"

namespace gyre {

// Returns the error of `found`, or of storing its run.
absl::Status PrintPauseCause(const absl::StatusOr<StoredCause>& found, const std::string& store,
                             const Console& console);

}  // namespace gyre
