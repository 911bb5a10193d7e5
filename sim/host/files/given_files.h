// Files that a node is given: copies in its working directory, made before its program begins. One thread.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Copies the files and folders of the node's spec into `directory`, each under the last part of its path, and notes
// them as used. Links are followed. Of their modes only remains whether they can be executed, so that the caller's
// umask does not reach a run.
absl::Status CopyGivenFiles(NodeState& node, const std::string& directory);

}  // namespace gyre
