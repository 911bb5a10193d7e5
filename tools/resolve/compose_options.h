// `--compose`: the containers of a compose file as the nodes of a run.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/resolve/run_options.h"

namespace gyre {

inline constexpr Duration kTimeToStart = Seconds(300);  // containers take longer than a node

// Applies the defaults that differ for containers, except to options that the user gave.
void SetDefaultsOfContainers(const std::vector<std::string>& given, RunConfig* run);

// Sets the nodes, their programs and containers, and the defaults of such a run. Unpacks the images of
// --images first. REQUIRES: --compose was given; the process has one thread.
absl::Status ResolveCompose(OtherWords* words, RunOptions* options);

}  // namespace gyre
