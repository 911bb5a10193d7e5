// PlanImage: works out a container's mounts for the stub, before anything is forked.
#pragma once

#include "sim/host/start/sandbox.h"
#include "sim/host/start/stub_plan.h"

namespace gyre {

// `user_namespace`: the stub will be in its own user namespace.
// REQUIRES: the config has a container.
ImagePlan PlanImage(const SandboxConfig& config, bool user_namespace);

}  // namespace gyre
