// The init of a container that a test has created: it runs processes and copies files for gyre's Docker engine.
#pragma once

#include "sim/init/orders.h"

namespace gyre {

// Exits with the status of the container's program.
[[noreturn]] void ServeEngine();

// Sends one line to the engine.
void SendToEngine(const Strings& words);

}  // namespace gyre
