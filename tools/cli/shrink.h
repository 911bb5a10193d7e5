// `gyre shrink` as a step of `gyre sweep`. One thread.
#pragma once

#include <string>

#include "tools/base/exit_status.h"
#include "tools/workflow/shrink.h"

namespace gyre {

// Shrinks the stored run `place`, and prints its size and its report. The status is "invalid" if all went well.
ExitStatus ShrinkAndReport(const std::string& place, const ShrinkRequest& request, const Console& console);

}  // namespace gyre
