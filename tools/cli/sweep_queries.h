// `gyre sweep status|show|failures|coverage FILE`: what a sweep's results file holds. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/base/console.h"
#include "tools/base/exit_status.h"

namespace gyre {

// Whether `gyre sweep WORD` is such a query, not a sweep.
bool IsQuery(std::string_view word);
std::string QueryHelp();
// REQUIRES: IsQuery(words[0]).
ExitStatus QueryResults(const std::vector<std::string>& words, const Console& console);

}  // namespace gyre
