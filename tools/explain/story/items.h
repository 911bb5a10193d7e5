// The items of a shrunk run, as moments of its story. Faults are in fault_moments.h, and pauses in pause_story.h.
#pragma once

#include <vector>

#include "sim/net/decisions.h"
#include "tools/explain/story/story.h"

namespace gyre {

// A run with more items of one kind has not been shrunk to the end.
inline constexpr size_t kMaxListedItems = 32;

// Adds each operation that the story does not have yet.
void AddOperationItems(const Evidence& evidence, Story* story);

// Adds each delay, loss and other random decision that is not at its default. `decisions` are all of the run.
void AddDecisionItems(std::vector<Decision> decisions, const Evidence& evidence, Story* story);

}  // namespace gyre
