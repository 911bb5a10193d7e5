// A range of a file that the node has passed to fallocate(2), and whose allocation is deferred: files/reserved_room.h.
#pragma once

#include <cstdint>

#include "sim/base/scoped_fd.h"

namespace gyre {

struct ReservedRange {
  ScopedFd file;      // O_PATH, so that no program can observe that it is open
  uint64_t from = 0;  // bytes
  uint64_t to = 0;
};

}  // namespace gyre
