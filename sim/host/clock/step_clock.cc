#include "sim/host/clock/step_clock.h"

#include <ctime>

#include "sim/host/clock/virtual_clock.h"

namespace gyre {
namespace {

int64_t paused_ns = 0;

}  // namespace

int64_t StepClockNow() {
  timespec time = {};
  clock_gettime(CLOCK_MONOTONIC_COARSE, &time);
  return FromTimespec(time) - paused_ns;
}

StepClockPause::~StepClockPause() { paused_ns += StepClockNow() - start_; }

}  // namespace gyre
