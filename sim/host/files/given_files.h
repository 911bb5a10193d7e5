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

// The files, directories and symbolic links below `directory`, with their modes, for NodeSpec::first_files. An archive
// only lives in memory, so its format may change.
std::string ArchiveOf(const std::string& directory);

}  // namespace gyre
