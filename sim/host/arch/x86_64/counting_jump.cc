#include "sim/host/arch/counting_jump.h"

#include <cstring>

namespace gyre {

std::vector<uint8_t> CountingJump(uint64_t address, uint64_t counter, uint64_t target) {
  constexpr size_t kDistanceAt = 3;
  constexpr size_t kDecrementEnd = 7;
  constexpr size_t kTargetAt = 24;
  std::vector<uint8_t> code = {
      0x48, 0xff, 0x0d, 0, 0, 0, 0,  // dec qword [rip + distance]
      0x7e, 0x06,                    // jle trap
      0xff, 0x25, 0x09, 0, 0, 0,     // on: jmp [target]
      0xcc,                          // trap: int3
      0xeb, 0xf7,                    // jmp on
  };
  code.resize(kCountingJumpBytes, 0xcc);
  const auto distance = static_cast<uint32_t>(counter - (address + kDecrementEnd));
  std::memcpy(&code[kDistanceAt], &distance, sizeof distance);
  std::memcpy(&code[kTargetAt], &target, sizeof target);
  return code;
}

}  // namespace gyre
