// Selects the decoded requests that are evidence for a failure. Pure, any thread.
#pragma once

#include <vector>

#include "tools/explain/story/story.h"

namespace gyre {

// Returns them in the order in which they started, except that the request to look at first comes first. That is one
// that a fault hit, if there is any. Empty if the story's operations made no decoded calls.
std::vector<RequestTrace> FollowRequests(const Story& story, const Evidence& evidence);

}  // namespace gyre
