// `--upgrade-from OLD` on the command line. One thread.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "tools/run/config.h"

namespace gyre {

// Sets `old_nodes` from the value of --upgrade-from. Errors are one sentence. REQUIRES: the programs are resolved.
absl::Status ResolveUpgrade(const std::string& text, RunConfig* config);

}  // namespace gyre
