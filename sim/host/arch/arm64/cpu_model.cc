#include "sim/host/arch/cpu_model.h"

#include <asm/hwcap.h>
#include <sys/auxv.h>

#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

// Nearly every CPU has these features, so programs select the same code everywhere. Without HWCAP_CPUID, programs do
// not query the model.
constexpr uint64_t kShownFeatures =
    HWCAP_FP | HWCAP_ASIMD | HWCAP_AES | HWCAP_PMULL | HWCAP_SHA1 | HWCAP_SHA2 | HWCAP_CRC32 | HWCAP_ATOMICS;

}  // namespace

std::string CpuInfo(uint32_t processors) {
  std::string info;
  for (uint32_t i = 0; i < processors; ++i) {
    absl::StrAppend(&info, "processor\t: ", i,
                    "\nBogoMIPS\t: 2000.00\nFeatures\t: fp asimd aes pmull sha1 sha2 crc32 atomics\n"
                    "CPU implementer\t: 0x41\nCPU architecture: 8\nCPU variant\t: 0x0\nCPU part\t: 0xd0c\n"
                    "CPU revision\t: 0\n\n");
  }
  return info;
}

bool HideProcessor(Elf64_auxv_t* entry) {
  if (entry->a_type == AT_HWCAP) {
    entry->a_un.a_val &= kShownFeatures;
    return true;
  }
  if (entry->a_type == AT_HWCAP2) {
    entry->a_un.a_val = 0;
    return true;
  }
  return false;
}

void AnswerModelQuery(const TrapSite& /*site*/, const VirtualCpu& /*cpu*/, Registers* /*regs*/) {}

bool HasModelInstructions() { return false; }

std::string RealCpuName() { return "arm64"; }

bool HasVirtualCpuFeatures() { return (getauxval(AT_HWCAP) & kShownFeatures) == kShownFeatures; }

}  // namespace gyre
