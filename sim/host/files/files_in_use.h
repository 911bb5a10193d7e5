// Which files of a node still exist, to forget what is known of the others (private_files.h).
#pragma once

#include <cstdint>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Files by device and inode. Pipes and sockets have device 0.
using FileNumbers = absl::flat_hash_set<std::pair<uint64_t, uint64_t>>;

// The files on the node's volume that have a name there, and all that its processes have open or mapped, or have as
// their working directory. A descriptor that is on its way through a socket is not seen.
FileNumbers FilesInUse(const NodeState& node);
// The same without the files that only have a name.
FileNumbers FilesOfProcesses(const NodeState& node);

}  // namespace gyre
