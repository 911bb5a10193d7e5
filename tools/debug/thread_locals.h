// Finds thread-local variables in a replay, for gdb. One thread.
#pragma once

#include <cstdint>

#include "tools/debug/symbol_files.h"
#include "tools/debug/timeline.h"

namespace gyre::debug {

// The address of the thread's copy of one binary's thread-local variables, or 0 if it cannot be found. `link_map` is
// the loader's record of a library. Any other value stands for the executable.
uint64_t ThreadLocalBlock(Timeline* timeline, SymbolFiles* files, const ThreadId& thread, uint64_t link_map);

}  // namespace gyre::debug
