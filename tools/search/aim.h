// Chooses where to put the long pauses of a user's command, based on a first run. One thread.
#pragma once

#include <cstddef>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

// The kinds of decisions that make up a pause, starting with its length. They share one key.
using Pause = std::vector<Decision>;

// Runs the config in this process, and returns `count` long pauses that might each trigger a failure, the most likely
// first. Returns none if the run does not pass. REQUIRES: LoneTestOf(config).
std::vector<Pause> LikelyPauses(const RunConfig& config, size_t count);

// The run that `gyre run` uses for config.seed. An even seed picks only short pauses at random, and gets a few targeted
// long pauses as overrides, unless it fails without them. REQUIRES: LoneTestOf(config).
RunConfig Aimed(RunConfig config);

}  // namespace gyre
