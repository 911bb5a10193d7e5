// Selects the reactions of nodes to the faults that a failure needs. Pure, any thread.
#pragma once

#include "tools/explain/story/story.h"

namespace gyre {

// Sets Story::context to the warnings and the first requests after each needed fault. If the system did not recover, it
// also gets each node's last log lines and requests. REQUIRES: AddFaultMoments has set the needed faults.
void AddFaultContext(const Evidence& evidence, Story* story);

}  // namespace gyre
