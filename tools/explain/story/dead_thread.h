// Finds a thread that died of an uncaught error while its node kept running. Runtimes only log such an error, and the
// symptoms appear much later. Pure functions, any thread.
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

// The first thread death that Python, Java, Ruby or Rust has logged by `until`.
std::optional<DeadThread> FirstDeadThread(const std::vector<LogLine>& log, Instant until);

}  // namespace gyre
