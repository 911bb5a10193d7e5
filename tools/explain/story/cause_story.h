// The cause of a failure as a part of its story. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/explain/story/story.h"
#include "tools/search/cause/cause.h"

namespace gyre {

// Adds a moment for the cause, and the messages and log lines around it.
void AddCause(const Cause& cause, const Evidence& evidence, Story* story);

// The same operations and messages in the passing run, where they exist. REQUIRES: the story has a blame.
Story PassingStory(const Story& story, const Evidence& failing, const Evidence& passing);

}  // namespace gyre
