// Adds the stacks of a crash, of needed kills, and of a system that did not recover. Pure, any thread.
#pragma once

#include "tools/explain/story/story.h"

namespace gyre {

// REQUIRES: AddFaultMoments has set the needed faults.
void AddStacks(const Evidence& evidence, Story* story);

}  // namespace gyre
