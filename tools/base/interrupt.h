// Ctrl-C: the first SIGINT, SIGTERM or SIGHUP asks the run to end and be written; the second ends gyre at once
// (nodes die with it: PTRACE_O_EXITKILL). Process-wide; install once, from the main thread.
#pragma once

#include "tools/base/exit_status.h"

namespace gyre {

void CatchInterrupts();
// Non-zero once asked to end: the flag that RunSurroundings::interrupted points to.
const volatile int* InterruptFlag();
// Also true once a file that runs read has changed (sim/base/input_watch.h).
bool Interrupted();
// Lets a last short step run after Ctrl-C. Returns whether there was one.
bool TakeInterrupt();
// REQUIRES: Interrupted().
ExitStatus StatusOfInterrupt();

}  // namespace gyre
