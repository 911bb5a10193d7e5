// OwnTime: a stopwatch for a process and its descendants. It counts the time in which they compute or sleep, but not
// the time in which they wait for a CPU. A limit on it therefore does not depend on the machine's load. One thread.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>

#include "sim/base/time.h"

namespace gyre {

class OwnTime {
 public:
  static constexpr int kSampleMs = 100;  // the resolution

  explicit OwnTime(pid_t process) : process_(process) {}

  Duration Elapsed();

 private:
  struct SchedulerTimes {
    int64_t running_ns = 0;
    int64_t waiting_ns = 0;
  };
  static void AddTimes(pid_t process, SchedulerTimes* sum);

  const pid_t process_;
  std::chrono::steady_clock::time_point sampled_at_ = std::chrono::steady_clock::now();
  std::optional<SchedulerTimes> sample_;  // most responses come before the first one
  Duration elapsed_;
};

}  // namespace gyre
