// Decides which faults the summary of a story names. Pure, any thread.
#pragma once

#include <string_view>

#include "tools/explain/story/story.h"

namespace gyre {

// The beginning of a fault as a sentence: "gyre kills n1 n2."
Moment MomentOfFault(const FaultSpan& span);

// The result of the run without the fault, as in FaultNeed.
std::string_view ResultWithout(const FaultSpan& fault, const Story& story);

// Adds a moment for each fault that an experiment needed, or else for the one fault that the story has crossed. Without
// an experiment, it also sets the note that says how to make one. `is_shrunk`: `gyre shrink` could remove no more
// faults from this run.
void AddFaultMoments(const Evidence& evidence, bool is_shrunk, Story* story);

}  // namespace gyre
