// A range of a file for which the node has asked room (fallocate(2)), and which has none yet: files/reserved_room.h.
#pragma once

#include <cstdint>

#include "sim/base/scoped_fd.h"

namespace gyre {

struct ReservedRange {
  ScopedFd file;      // O_PATH: no program can tell that it is open
  uint64_t from = 0;  // bytes
  uint64_t to = 0;
};

}  // namespace gyre
