#include "sim/host/arch/watching_jump.h"

#include <cstring>

namespace gyre {

std::vector<uint8_t> WatchingJump(uint64_t address, std::optional<size_t> pointer, uint64_t slot) {
  constexpr uint8_t kEncodings[] = {0, 2, 1, 3, 6, 7, 5, 4, 8, 9, 10, 11, 12, 13, 14, 15};  // by DWARF number
  const uint8_t source = kEncodings[pointer.value_or(0)];
  const uint8_t rex = source < 8 ? 0x40 : 0x44;
  const auto from = static_cast<uint8_t>(0xc0 | (source & 7) << 3);
  const uint8_t skip = pointer.has_value() ? 1 : 0;
  std::vector<uint8_t> code = {
      0x50,                           // push rax
      rex,  0x89, from,               // mov eax, pointer
      0x48, 0x0f, 0xba, 0xe8, 45,     // bts rax, 45
      0x80, 0x38, 0x00,               // cmp byte [rax], 0
      0x58,                           // pop rax
      0x74, skip,                     // je on
      0xcc,                           // int3
      0xff, 0x25, 0,    0,    0,  0,  // on: jmp [slot]
  };
  const auto distance = static_cast<uint32_t>(slot - (address + code.size()));
  std::memcpy(&code[code.size() - sizeof distance], &distance, sizeof distance);
  code.resize(kWatchingJumpBytes, 0xcc);
  return code;
}

}  // namespace gyre
