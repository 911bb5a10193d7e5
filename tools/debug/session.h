// A debugging session: the stub, its socket, and gdb with a script that connects to it. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/run/config.h"

namespace gyre::debug {

struct SessionOptions {
  std::string digest;                   // the recorded one
  std::optional<uint16_t> port;         // wait there for a debugger, and start none
  std::vector<std::string> debugger;    // the program, and the user's arguments
  bool is_delve = false;                // otherwise gdb
  std::vector<MovedDirectory> sources;  // where the files are that debug information names
};

// Returns the debugger's exit status.
absl::StatusOr<int> RunSession(const RunConfig& config, const SessionOptions& options, const Console& console);

}  // namespace gyre::debug
