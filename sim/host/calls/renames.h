// Makes the renames work that fail with EXDEV only because the project is an overlay: those of a directory of the lower
// layer, and those between the project and another private directory, such as /tmp. One thread: the tracer.
#pragma once

#include <optional>

#include "sim/host/tracee/call.h"

namespace gyre {

// Call this before any system call that changes a name. Also reports the hard links that the overlay gets wrong.
// Returns nullopt if the kernel is to make the call.
std::optional<Outcome> PrepareRename(Call& call);

}  // namespace gyre
