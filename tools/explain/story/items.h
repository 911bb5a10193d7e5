// The items of a shrunk run, as moments of its story. Faults are in fault_moments.h, and pauses in pause_story.h.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/net/decisions.h"
#include "tools/explain/story/story.h"

namespace gyre {

// A run with more items of one kind has not been shrunk to the end.
inline constexpr size_t kMaxListedItems = 32;

// Adds each operation that the story does not have yet.
void AddOperationItems(const Evidence& evidence, Story* story);

// Adds each delay, loss and other random decision that is not at its default. `decisions` are all of the run.
// Returns the kinds that it has added.
std::vector<std::string_view> AddDecisionItems(std::vector<Decision> decisions, const Evidence& evidence, Story* story);

// Says which of the listed items may not be needed. `tested_kinds` has a line for each kind of decision whose removal
// the shrinker has tried. It is an error unless the shrinker has also tried to remove each operation and each fault.
void NoteUntestedItems(const std::vector<std::string_view>& kinds, const absl::StatusOr<std::string>& tested_kinds,
                       Story* story);

}  // namespace gyre
