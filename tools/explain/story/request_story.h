// Builds a story around its decoded requests. Pure functions, any thread.
#pragma once

#include "sim/base/json.h"
#include "tools/explain/story/story.h"

namespace gyre {

// Sets the story's requests. Their packets and log lines replace those that were only near the failure in time.
void AddRequests(const Evidence& evidence, Story* story);

// The "requests" of a story in JSON (docs/reference/file-formats.md).
Json RequestsToJson(const Story& story, const Evidence& evidence);

}  // namespace gyre
