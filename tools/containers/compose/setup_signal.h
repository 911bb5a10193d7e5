// Decides whether a stack can send the Antithesis signal that its setup is complete. Any thread.
#pragma once

#include <vector>

#include "tools/containers/compose/compose.h"

namespace gyre::compose {

// Searches each service's command, and the files that it names. If the stack has test commands, it also searches all
// files of the images and mounts, because any program or library there may send the signal.
bool CanSignalSetup(const std::vector<ContainerNode>& nodes);

}  // namespace gyre::compose
