// The state with which gyre makes a computation take time (threads/computation.h). Plain data.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "sim/host/arch/counting_jump.h"

namespace gyre {

struct KnownLoops;

// A loop that works until the clock has advanced (threads/timed_loop.h). Times are nanoseconds of L.
struct TimedLoop {
  uint32_t probes = 0;  // that the process has had
  uint32_t reads_per_doubling = 0;
  uint32_t reads = 0;  // that were charged since the last probe
  int64_t charged = 0;
  int64_t until = 0;            // the loop is over unless it reads the clock before
  bool outlasts_probe = false;  // the length of a round is not known
};

// The clock reads of a thread since its last digested system call.
struct ReadStreak {
  uint32_t calls = 0;       // ThreadWork::calls when the streak began
  uint32_t turns = 0;       // that consisted of clock reads
  uint32_t reads = 0;       // counted only during a TimedLoop
  int32_t probe_steps = 0;  // left to make
};

struct ProcessWork {
  TimedLoop timed_loop;
  int64_t restless_operations = 0;  // counted in short turns, since all its threads last waited
  bool is_loaded = false;           // its libraries are mapped and relocated
  bool is_sought = false;           // gyre has tried to install the work counter
  bool has_waited = false;          // for its parent to set a timeout
  int64_t real_time = 0;            // ns of real CPU time at its last system call, with HostConfig::charges_real_time
  int64_t preempted_time = 0;       // ns of real CPU time in computations that the wall clock has preempted
  // By the address of each instruction of the counting code, which no unwind table describes.
  std::map<uint64_t, CodeOrigin> origins;
  std::shared_ptr<KnownLoops> loops;  // nullptr until a thread is found in a spin loop (compute/known_loops.h)
};

// The scheduler resets this state whenever the thread blocks.
struct ThreadWork {
  ReadStreak streak;
  uint32_t slices = 0;
  uint32_t idle_slices = 0;        // the last ones, if they changed nothing
  std::optional<uint64_t> probe;   // a digest of its state, to be compared a few operations later
  uint32_t calls = 0;              // digested system calls since the last charge for them
  uint32_t trapped_reads = 0;      // of CPU clocks and of the CPU's cycle counter
  int32_t steps_to_fast_read = 0;  // a clock read within so many instructions is cheap (machine/clock_reads.cc)
  bool runs_on = false;            // no signal has ended its long computation, which is not held a second time
};

}  // namespace gyre
