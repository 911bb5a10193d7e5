// LeakSanitizer stops its program with ptrace, from a helper process that shares the program's memory, and reads the
// registers of each thread. A thread can have only one tracer, so gyre answers these calls itself. The helper can learn
// nothing that the shared memory does not give it. One thread: the tracer.
#pragma once

#include <optional>

#include "sim/host/tracee/call.h"

namespace gyre {

// These return nullopt for a call that does not come from such a helper.
std::optional<Outcome> EmulatePtrace(Call& call);
// Older versions list /proc/PID/task with the obsolete getdents.
std::optional<Outcome> EmulateThreadListing(Call& call);
std::optional<Outcome> EmulateWaitForTracee(Call& call);

}  // namespace gyre
