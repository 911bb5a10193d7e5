// StartStep: a point at which a busy machine could delay a container's program while it starts. Plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "sim/base/time.h"

namespace gyre {

struct StartStep {
  enum class Kind : uint8_t {
    kExec,    // a process is about to run `program`
    kListen,  // `program` is about to listen on a socket
    kFork,    // a new child process of `program` begins, while the container already listens
  };

  Kind kind = Kind::kExec;
  std::string program = {};
  Instant time = {};
  uint32_t incarnation = 0;
  bool is_main_process = false;
  bool is_port_open = false;  // the container listens on a TCP port that other nodes can reach
};

// Returns how long the thread waits before the step.
using StartDelays = std::function<Duration(const StartStep&)>;

}  // namespace gyre
