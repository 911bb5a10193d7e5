// `gyre replay DIRECTORY`: all seed files of a directory, side by side, each compared with what it expects. One thread.
#pragma once

#include <string>

#include "tools/base/console.h"
#include "tools/base/exit_status.h"
#include "tools/workflow/replay.h"

namespace gyre {

struct ReplaySeedsOptions {
  VariantSearchOptions search;
  StackOfReplay stack;
  bool strict = false;  // a run with other system calls did something else
  bool json = false;
};

// Prints a line for each file, in their order, and one that counts them. The status is 0 when all are as expected, else
// the worst: 254 a file or a program that cannot be used, 3 the same program did something else, 4 not as expected.
ExitStatus ReplaySeeds(const std::string& directory, ReplaySeedsOptions options, const Console& console);

}  // namespace gyre
