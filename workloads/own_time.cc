#include "workloads/own_time.h"

#include <algorithm>
#include <fstream>
#include <string>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/file.h"

namespace gyre {

void OwnTime::AddTimes(pid_t process, SchedulerTimes* sum) {
  const std::string threads = Concat("/proc/", process, "/task/");
  for (const std::string& thread : ListDirectory(threads).value_or(std::vector<std::string>())) {
    SchedulerTimes times;
    std::ifstream(threads + thread + "/schedstat") >> times.running_ns >> times.waiting_ns;
    *sum = {sum->running_ns + times.running_ns, sum->waiting_ns + times.waiting_ns};
    std::ifstream children(threads + thread + "/children");
    for (pid_t child = 0; children >> child;) AddTimes(child, sum);
  }
}

Duration OwnTime::Elapsed() {
  const auto now = std::chrono::steady_clock::now();
  // A longer gap means that gyre itself was stopped.
  const int64_t passed = std::min(std::chrono::nanoseconds(now - sampled_at_).count(), Seconds(1).ns());
  if (passed < Milliseconds(kSampleMs).ns()) return elapsed_;
  SchedulerTimes times;
  AddTimes(process_, &times);
  const SchedulerTimes last = sample_.value_or(times);
  // Many threads can wait longer than the time that has passed. The CPU time that they got still counts.
  const int64_t own = std::max(passed - (times.waiting_ns - last.waiting_ns), times.running_ns - last.running_ns);
  elapsed_ = elapsed_ + Duration(std::clamp<int64_t>(own, 0, passed));
  sample_ = times;
  sampled_at_ = now;
  return elapsed_;
}

}  // namespace gyre
