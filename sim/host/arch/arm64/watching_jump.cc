#include "sim/host/arch/watching_jump.h"

namespace gyre {

// As in counting_jump.cc, no register is known to be free for the jump.
std::vector<uint8_t> WatchingJump(uint64_t /*address*/, std::optional<size_t> /*pointer*/, uint64_t /*slot*/) {
  return {};
}

}  // namespace gyre
