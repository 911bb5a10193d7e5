// Runs the commands of a sweep engine, such as sbatch. One thread.
#pragma once

#include <string>

namespace gyre {

struct ShellResult {
  int status = 0;  // the exit status; -1 if the command was killed or interrupted
  std::string out = {};
};

// Runs `command` in a shell, in its own process group. Ctrl-C terminates it. It inherits stderr.
ShellResult RunShellCommand(const std::string& command);

}  // namespace gyre
