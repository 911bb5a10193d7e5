// SavedStart: a started cluster that forked runs continue from (docs/internals/snapshots.md).
#pragma once

#include <memory>
#include <vector>

#include "sim/host/host.h"
#include "tools/run/start_log.h"

namespace gyre {

struct SavedStart {
  bool always_ends_run = false;  // also if the start cannot be saved
  bool is_saved = false;         // the host is frozen, and the log is complete
  HostConfig config;             // only its plain values stay valid
  std::vector<NodeSpec> specs;
  StartLog log;
  std::unique_ptr<Host> host;
  std::vector<std::unique_ptr<Node>> nodes;  // of the host, by index
};

}  // namespace gyre
