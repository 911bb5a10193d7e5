// Describes a sweep for its record in the store, so that the web page can compare sweeps. Pure.
#pragma once

#include <string>
#include <vector>

#include "tools/search/sweep/record.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {

// `words` are the arguments of `gyre sweep`. `varies` says whether seeds draw options.
SweepSubject SubjectOf(const SweepOptions& options, const std::vector<std::string>& words, std::string program,
                       bool varies);

}  // namespace gyre
