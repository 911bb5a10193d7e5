// A thread that ended by an error which nobody caught, while its node ran on. Runtimes only log that, and whatever the
// thread should have done is missed much later. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/time.h"
#include "tools/trace/node_log.h"

namespace gyre {

struct DeadThread {
  Instant time;
  uint32_t node = 0;  // as in LogLine
  std::string error;  // raw, one line
};

// The first one that Python, Java, Ruby or Rust has logged by `until`.
std::optional<DeadThread> FirstDeadThread(const std::vector<LogLine>& log, Instant until);

}  // namespace gyre
