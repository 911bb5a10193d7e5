// What a power failure takes from a node's volume. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/json.h"
#include "sim/host/disk/blocks.h"
#include "sim/host/disk/change_log.h"

namespace gyre {

struct PowerLoss {
  // Facts (sim/nodes/node.h): one object for the writes to each file, and for each change of names.
  Json::Array lost;
  // Files that had no name any more and were made again: their inode numbers, before and now.
  std::vector<std::pair<uint64_t, uint64_t>> made_again;
};

// Whether a file of that name or path is what Python writes beside a program to start sooner the next time. Nobody
// misses it, and nothing is said of it.
bool IsCache(std::string_view name);

// Leaves on the volume what was on disk at `now`, in L, and forgets the log. REQUIRES: no program uses the volume.
PowerLoss CutPower(ChangeLog& log, int64_t now, DecideLoss decide);

}  // namespace gyre
