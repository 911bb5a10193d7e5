// The init process of a container (sim/init), and the arguments that describe what the container runs.
#pragma once

#include <string_view>

#include "sim/nodes/node_spec.h"

namespace gyre {

// Its path in every container.
inline constexpr char kContainerInit[] = "/dev/gyre-init";

// A program in each container that suspends fault injection: `gyre-stop-faults SECONDS`.
inline constexpr char kStopFaults[] = "/dev/gyre-stop-faults";

// The environment variable with the path of `gyre-fault` (sim/init/fault_command.h), and that path in a container and
// for a user's command. The latter is in kIndexCopies.
inline constexpr char kFaultVariable[] = "GYRE_FAULT";
inline constexpr char kFaultCommandInContainer[] = "/dev/gyre-fault";
inline constexpr char kFaultCommandOnHost[] = "/proc/tty/ldisc/gyre-fault";

// The init binary: statically linked, for this machine's CPU architecture.
std::string_view ContainerInitFile();
// The init command that runs the spec's program. Adds Antithesis's environment variables, from which a container's
// programs can detect that they are under test.
// REQUIRES: the spec has a container.
Program ContainerInit(const NodeSpec& spec);

}  // namespace gyre
