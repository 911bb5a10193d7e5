// Aims the long pauses of a user's command, by what a first run shows of it. One thread.
#pragma once

#include <cstddef>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

// The decisions that make a pause: its length first. They have one key.
using Pause = std::vector<Decision>;

// Does the run here, and returns `count` long pauses of which one alone may make it fail, the likeliest first. None if
// it does not pass. REQUIRES: LoneTestOf(config).
std::vector<Pause> LikelyPauses(const RunConfig& config, size_t count);

// The run that `gyre run` makes of config.seed. That of an even seed draws brief pauses alone, and has a few aimed ones
// as overrides, unless it fails without them. REQUIRES: LoneTestOf(config).
RunConfig Aimed(RunConfig config);

}  // namespace gyre
