// Installs the fast path (arch/call_handler.h) in a program, and redirects call sites to it one by one. One thread: the
// tracer.
#pragma once

#include "sim/host/tracee/call.h"

namespace gyre {

// Counts a ptrace stop that the fast path might have avoided. A call site with several such stops gets a detour, if its
// code has a known form.
// REQUIRES: the thread is stopped before the call.
void CountNeedlessStop(Call& call);

}  // namespace gyre
