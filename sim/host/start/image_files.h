// Mounts a container's file system: its image under a private writable layer, plus /dev, /proc and /sys. Only
// async-signal-safe calls.
#pragma once

#include "sim/host/start/stub_plan.h"

namespace gyre {

// REQUIRES: the stub is in its own mount namespace, and plan.image has a value.
void MountImage(const StubPlan& plan);

}  // namespace gyre
