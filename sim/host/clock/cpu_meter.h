// CpuMeter: the CPU time of a thread or a process. It grows with L for each of its threads that computes. Times are in
// nanoseconds. One thread: the tracer.
#pragma once

#include <cstdint>

#include "sim/host/clock/virtual_clock.h"

namespace gyre {

class CpuMeter {
 public:
  int64_t At(int64_t now) const { return used_ + threads_ * (now - since_); }
  bool is_running() const { return threads_ > 0; }

  // `count` is negative for threads that stop computing.
  void AddThreads(int64_t count, int64_t now) {
    used_ = At(now);
    since_ = now;
    threads_ += count;
  }

  // The value of L at which the meter shows `value`, unless a thread starts or stops before.
  int64_t Reaches(int64_t value, int64_t now) const {
    const int64_t left = value - At(now);
    if (left <= 0) return now;
    if (threads_ == 0 || value == kNever || left >= kNever - now) return kNever;
    return now + (left - 1) / threads_ + 1;
  }

 private:
  int64_t used_ = 0;  // until `since_`
  int64_t since_ = 0;
  int64_t threads_ = 0;
};

}  // namespace gyre
