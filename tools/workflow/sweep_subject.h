// Describes a sweep for its record in the store, so that the web page can compare sweeps. Pure.
#pragma once

#include <string>

#include "tools/search/sweep/record.h"
#include "tools/search/sweep/resolved_test.h"

namespace gyre {

SweepSubject SubjectOf(const ResolvedTest& test, const SeedRange& seeds, std::string program);

}  // namespace gyre
