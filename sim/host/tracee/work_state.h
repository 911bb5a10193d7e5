// The state with which gyre makes a computation take time (threads/computation.h). Plain data.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "sim/host/arch/counting_jump.h"

namespace gyre {

struct ProcessWork {
  bool is_loaded = false;   // its libraries are mapped and relocated
  bool is_sought = false;   // gyre has tried to install the work counter
  bool has_waited = false;  // for its parent to set a timeout
  // By the address of each instruction of the counting code, which no unwind table describes.
  std::map<uint64_t, CodeOrigin> origins;
};

// The scheduler resets this state whenever the thread blocks.
struct ThreadWork {
  uint32_t slices = 0;
  uint32_t idle_slices = 0;       // the last ones, if they changed nothing
  std::optional<uint64_t> probe;  // a digest of its state, to be compared a few operations later
  uint32_t calls = 0;             // digested system calls since the last charge for them
  uint32_t trapped_reads = 0;     // of CPU clocks and of the CPU's cycle counter
  bool runs_on = false;           // no signal has ended its long computation, which is not held a second time
};

}  // namespace gyre
