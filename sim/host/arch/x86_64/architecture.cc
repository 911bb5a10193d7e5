#include "sim/host/arch/architecture.h"

#include <linux/audit.h>

namespace gyre {

const uint16_t kElfMachine = EM_X86_64;
const uint32_t kAuditArchitecture = AUDIT_ARCH_X86_64;
const size_t kChildIdArgument = 3;
const bool kExecKeepsCounterFaults = true;
const char kArchitectureName[] = "64-bit x86";

// INT3 has another code.
// One with the prefix LOCK, or an XCHG with memory, which needs none.
bool IsAtomicInstruction(uint32_t code) {
  const auto first = [&] { return code & 0xff; };
  if (first() == 0x64 || first() == 0x66) code >>= 8;  // FS, operands of 16 bits
  if (first() == 0xf0) return true;
  if ((first() & 0xf0) == 0x40) code >>= 8;            // REX
  return (first() == 0x86 || first() == 0x87) && (code >> 8 & 0xc0) != 0xc0;
}

bool IsSingleStep(const siginfo_t& info) { return info.si_code == TRAP_TRACE || info.si_code == TRAP_BRKPT; }

bool StepAtomically(pid_t, int*) { return false; }

}  // namespace gyre
