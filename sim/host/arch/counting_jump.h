// Code that counts a jump through a table on its way: it stands in for the target of an entry. Any thread.
#pragma once

#include <cstdint>
#include <vector>

namespace gyre {

inline constexpr uint64_t kCountingJumpBytes = 32;

// The code for `address`. It takes 1 from the 64-bit integer at `counter`, which lies within 2 GiB, traps (SIGTRAP) if
// that is no longer positive, and jumps to `target`. It changes the flags and no register. Empty on an architecture
// for which it is not written.
std::vector<uint8_t> CountingJump(uint64_t address, uint64_t counter, uint64_t target);

}  // namespace gyre
