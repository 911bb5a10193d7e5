#include "sim/host/arch/architecture.h"

#include <linux/audit.h>

namespace gyre {

const uint16_t kElfMachine = EM_AARCH64;
const uint32_t kAuditArchitecture = AUDIT_ARCH_AARCH64;
const size_t kChildIdArgument = 4;
const bool kExecKeepsCounterFaults = false;
const char kArchitectureName[] = "64-bit ARM";

// A step over a call is reported as a signal of the kernel's without a code. BRK has another one.
bool IsSingleStep(const siginfo_t& info) {
  return info.si_code == TRAP_TRACE || (info.si_code == SI_USER && info.si_pid == 0);
}

}  // namespace gyre
