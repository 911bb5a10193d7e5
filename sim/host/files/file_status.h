// The status of a file as a node sees it, for stat and statx alike. One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include <optional>
#include <string>

#include "sim/host/tracee/node_state.h"

namespace gyre {

struct FileStatus {
  struct stat fields = {};
  timespec birth = {};
};

// Replaces everything in the kernel's `status` that could differ between two runs. Returns nullopt for a file of the
// machine, which keeps its status. `proc_name` is the file's name in /proc, if it has one and that is known.
std::optional<FileStatus> SealedStatus(NodeState& node, const Process& process, const std::string& proc_name,
                                       const FileStatus& status);

// Whether the file has had this modification time since before the run. A copy-up keeps the time, but not the ctime.
bool IsFromBefore(const NodeState& node, const struct stat& status);

}  // namespace gyre
