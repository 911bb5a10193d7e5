// System calls that read a clock. One thread: the tracer.
#pragma once

#include <optional>

#include "sim/host/tracee/call.h"

namespace gyre {

// The clock that the system call reads, unless it is a CPU clock.
std::optional<int> ClockReadBy(const Call& call);

}  // namespace gyre
