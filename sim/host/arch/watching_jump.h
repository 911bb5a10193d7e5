// Code that replaces the target of an interpreter's jump table entry, and stops at marked bytecodes. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace gyre {

inline constexpr uint64_t kWatchingJumpBytes = 32;
// One region holds the marks, the jumps and their targets. A bytecode's mark is at the low 32 bits of its address.
inline constexpr uint64_t kMarksAddress = uint64_t{1} << 45;
inline constexpr uint64_t kMarksBytes = uint64_t{1} << 32;

// The code to place at `address`. It raises SIGTRAP if the bytecode to which register `pointer` (by its DWARF number)
// points is marked, or always without `pointer`. It then jumps to the address in `slot`, which must be within 2 GiB. It
// changes the flags, but no register. Empty on unsupported architectures.
std::vector<uint8_t> WatchingJump(uint64_t address, std::optional<size_t> pointer, uint64_t slot);

}  // namespace gyre
