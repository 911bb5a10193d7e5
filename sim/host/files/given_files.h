// Copies the files of --files into a node's working directory before its program starts. One thread.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Copies the files and directories of the node's spec into `directory`, each under its base name, and records them as
// inputs. Follows symbolic links. Keeps only the executable bit of each mode, so that the caller's umask cannot affect
// a run.
absl::Status CopyGivenFiles(NodeState& node, const std::string& directory);

}  // namespace gyre
