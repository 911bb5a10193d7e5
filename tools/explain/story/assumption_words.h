// Assumptions in words, and the settings that accept them. Pure, any thread.
#pragma once

#include <string>

#include "tools/run/assumption.h"

namespace gyre {

// "db keeps its address". Safe for a terminal.
std::string InWords(const Assumptions& assumptions);

// A sentence, an empty line, and the indented lines of gyre.toml or options that rule out the faults of `test`.
std::string HowToAccept(const Assumptions& assumptions, const RunConfig& test);

}  // namespace gyre
