// `gyre shrink` as a step of another command. One thread.
#pragma once

#include <functional>
#include <string>

#include "tools/cli/command.h"

namespace gyre {

// Gets the directory of the smaller run, before the extra runs for its report.
using ShrunkHandler = std::function<void(const std::string& run)>;

// `words` are the arguments of `gyre shrink`.
ExitStatus ShrinkWith(const Words& words, const ShrunkHandler& on_stored, const Console& console);

}  // namespace gyre
