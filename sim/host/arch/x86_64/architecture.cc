#include "sim/host/arch/architecture.h"

#include <asm/prctl.h>
#include <linux/audit.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

#include "absl/strings/str_cat.h"

namespace gyre {

const uint16_t kElfMachine = EM_X86_64;
const uint32_t kAuditArchitecture = AUDIT_ARCH_X86_64;
const size_t kChildIdArgument = 3;
const bool kExecKeepsCounterFaults = true;
const char kArchitectureName[] = "64-bit x86";

std::string CpuInfo(uint32_t processors) {
  std::string info;
  for (uint32_t i = 0; i < processors; ++i) {
    absl::StrAppend(&info, "processor\t: ", i,
                    "\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: gyre\nstepping\t: 0\n"
                    "cpu MHz\t\t: 2000.000\ncache size\t: 1024 KB\nphysical id\t: 0\nsiblings\t: ", processors,
                    "\ncore id\t\t: ", i, "\ncpu cores\t: ", processors,
                    "\nflags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 syscall nx lm constant_tsc nopl pni ssse3 cx16 "
                    "sse4_1 sse4_2 popcnt\n\n");
  }
  return info;
}

// Programs ask by CPUID, which is another matter.
bool HideProcessor(Elf64_auxv_t*) { return false; }

int TrapProcessorModel() { return syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0) < 0 ? errno : 0; }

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
