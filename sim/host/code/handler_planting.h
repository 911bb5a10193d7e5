// Puts the handler (arch/call_handler.h) into a program, and leads its calls there, place by place. One thread: the
// tracer.
#pragma once

#include "sim/host/tracee/call.h"

namespace gyre {

// Counts a stop that the handler might have spared. A place that makes several gets a detour, if its code is as
// expected. REQUIRES: the thread is stopped before the call.
void CountNeedlessStop(Call& call);

}  // namespace gyre
