// Calls that change, sync or read files of the node's disk, where faults strike them
// (docs/internals/disk-and-files.md). Calls with a rule of their own ask here first: what is returned is what becomes
// of the call; nothing: it goes on by its rule. They cost nothing where no fault needs them. One thread: the tracer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/host/tracee/call.h"

namespace gyre {

// `offset` -1: at the descriptor's own position. `durable`: as with RWF_DSYNC.
std::optional<Outcome> BeforeWrite(Call& call, int fd, int64_t offset, uint64_t size, bool durable = false);
std::optional<Outcome> BeforeRead(Call& call, int fd);
// `existing`: what the path leads to, if there is something; `flags` as of openat(2).
std::optional<Outcome> BeforeOpen(Call& call, int directory, const std::string& path, const ScopedFd& existing,
                                  uint64_t flags);
// Of a file, shared.
void BeforeMap(Call& call);
// Finds out which files that were emptied nobody has open any more: ext4 writes them then.
void NoteClosed(NodeState& node);

}  // namespace gyre
