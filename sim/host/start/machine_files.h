// MountMachineFiles: mounts this machine's files read-only for a node. The node's private directories hide the files
// that it must not see (sim/host/files/mount_plan.h). Only async-signal-safe calls.
#pragma once

#include "sim/host/start/stub_plan.h"

namespace gyre {

// REQUIRES: the stub is in its own mount namespace.
void MountMachineFiles(const StubPlan& plan);

}  // namespace gyre
