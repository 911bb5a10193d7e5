// Runs the commands of a sweep engine, such as sbatch. One thread.
#pragma once

#include <string>

#include "sim/base/child_process.h"
#include "tools/base/interrupt.h"

namespace gyre {

// Runs `command` in a shell, in its own process group. Ctrl-C terminates it. It inherits stderr.
inline ChildResult RunShellCommand(const std::string& command) {
  return RunChild({"/bin/sh", "-c", command}, kInheritedFd, Interrupted);
}

}  // namespace gyre
