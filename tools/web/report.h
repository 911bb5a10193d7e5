// The page of one run as a file of its own, which needs no server. Pure, any thread.
#pragma once

#include <string>

#include "sim/base/json.h"

namespace gyre {

// `run`: as the server answers it to the page (tools/explain/story/story_json.h).
std::string ReportPage(const Json& run);

}  // namespace gyre
