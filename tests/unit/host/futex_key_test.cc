// Futexes in memory that processes share are known by the place in the file.
#include <doctest/doctest.h>

#include "sim/host/calls/futex.h"
#include "sim/host/tracee/node_state.h"

namespace gyre::futex_key_test {
namespace {

Mapping Shared(uint64_t start, uint64_t offset, uint64_t device, uint64_t inode) {
  Mapping mapping;
  mapping.start = start;
  mapping.end = start + 0x10000;
  mapping.shared = true;
  mapping.offset = offset;
  mapping.device = device;
  mapping.inode = inode;
  return mapping;
}

TEST_CASE("a shared futex is a place in a file: its device, its number and an offset") {
  const FutexKey key = KeyIn(Shared(0x10000, 0, 1, 7), 0x12008);
  CHECK(key == KeyIn(Shared(0x70000, 0x2000, 1, 7), 0x70008));
  CHECK(key != KeyIn(Shared(0x10000, 0, 1, 7), 0x1200c));
  CHECK(key != KeyIn(Shared(0x10000, 0, 1, 8), 0x12008));
  // Each file system numbers its own files.
  CHECK(key != KeyIn(Shared(0x10000, 0, 2, 7), 0x12008));
}

}  // namespace
}  // namespace gyre::futex_key_test
