// The resource limits that a process sees in place of the kernel's, which cannot exceed the hard limits of the user who
// runs gyre. Functions of values; any thread.
#pragma once

#include <sys/resource.h>

#include <optional>

#include "sim/nodes/container.h"

namespace gyre {

struct ResourceLimits {
  rlimit locked_memory{8 << 20, 8 << 20};
  rlimit open_files{65536, 65536};
  rlimit processes{15000, 15000};  // not given to the kernel, which would count processes outside the run too
};

// The limits of a node's first process.
ResourceLimits InitialLimits(const std::optional<Container>& container);
// The container's ulimit of that name, or `otherwise`.
rlimit UlimitOf(const std::optional<Container>& container, const char* name, rlimit otherwise);
// As much of `wanted` as the calling process may set. Async-signal-safe.
rlimit WithinHardLimit(int resource, rlimit wanted);

}  // namespace gyre
