// The stub's part of a relocation (tracee/relocation.h). Only async-signal-safe calls.
#pragma once

#include "sim/host/start/stub_plan.h"

namespace gyre {

// Mounts each moved directory at its recorded path too. REQUIRES: all other mounts are in place.
void ShowMovedDirectories(const StubPlan& plan);

}  // namespace gyre
