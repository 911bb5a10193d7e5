// The wall time that counts for the limit of a step. One thread: the tracer.
#pragma once

#include <cstdint>

namespace gyre {

// In ns, to a few ms. It takes no read of the counter, which may fault (code/counter_fault.h).
int64_t StepClockNow();

// Stops that clock while it lives. It is for work that only a cold cache needs.
class StepClockPause {
 public:
  StepClockPause() = default;
  ~StepClockPause();
  StepClockPause(const StepClockPause&) = delete;
  StepClockPause& operator=(const StepClockPause&) = delete;

 private:
  const int64_t start_ = StepClockNow();
};

}  // namespace gyre
