// Code that replaces the target of a jump table entry, and counts the jumps through that entry. Any thread.
#pragma once

#include <cstdint>
#include <vector>

namespace gyre {

inline constexpr uint64_t kCountingJumpBytes = 32;

// The code to place at `address`. It decrements the 64-bit integer at `counter`, which must be within 2 GiB. It raises
// SIGTRAP if the result is not positive, and then jumps to `target`. It changes the flags, but no register. Empty on
// unsupported architectures.
std::vector<uint8_t> CountingJump(uint64_t address, uint64_t counter, uint64_t target);

}  // namespace gyre
