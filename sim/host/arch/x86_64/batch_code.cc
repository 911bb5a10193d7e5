#include "sim/host/arch/batch_code.h"

#include <elf.h>

namespace gyre {

absl::Span<const uint8_t> BatchCode() {
  static constexpr uint8_t kLoop[] = {
      0x58, 0x5f, 0x5e, 0x5a,              // pop rax; pop rdi; pop rsi; pop rdx
      0x41, 0x5a, 0x41, 0x58, 0x41, 0x59,  // pop r10; pop r8; pop r9
      0x0f, 0x05,                          // syscall
      0x50, 0x58,                          // push rax; pop rax
      0xeb, 0xf0,                          // jmp to the first byte
  };
  return kLoop;
}

int ExtendedRegisterSet() { return NT_X86_XSTATE; }

}  // namespace gyre
