// The test commands of containers (docs/reference/test-commands.md).
#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/base/rng.h"

namespace gyre {

// The template that a seed runs, as an index into the sorted directories of the templates. REQUIRES: templates > 0.
inline size_t TemplateOfSeed(uint64_t seed, size_t templates) { return Draw(seed, "template", 0).Below(templates); }

}  // namespace gyre
