// The JSON of `gyre explain` and `gyre bisect`, for scripts and coding assistants (docs/reference/file-formats.md).
// Pure functions, any thread.
#pragma once

#include <string>

#include "sim/base/json.h"
#include "tools/explain/story/story.h"

namespace gyre {

// The stacks and the results of experiments, as [{"title", "lines"}].
Json BlocksToJson(const Story& story);
Json ReportToJson(const Story& story, const Evidence& evidence, const std::string& directory);
Json CauseReportToJson(const Cause& cause);

}  // namespace gyre
