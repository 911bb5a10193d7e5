// The model is a Haswell: x86-64-v3 with AES. Every x86-64 CPU since 2013 can run the code that libraries select for
// it. The leaves are those of Intel's Software Developer's Manual, volume 2A, "CPUID".
//
// The time stamp counter is not advertised as constant. A program that trusts it reads the time with RDTSC, which costs
// a ptrace stop, instead of clock_gettime, which costs none.
#include "sim/host/arch/cpu_model.h"
#include "sim/base/check.h"

#include <cpuid.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

struct Leaf {
  uint32_t eax = 0;
  uint32_t ebx = 0;
  uint32_t ecx = 0;
  uint32_t edx = 0;
};

constexpr uint32_t kExtended = 0x80000000;
constexpr uint32_t kSignature = 0x306c3;  // family 6, model 60, stepping 3
constexpr std::string_view kBrand = "gyre virtual CPU @ 2.00GHz";

// These need support from the real CPU.
constexpr uint32_t kBasicEcx = bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B | bit_SSE4_1 | bit_SSE4_2 |
                               bit_MOVBE | bit_POPCNT | bit_AES | bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C;
constexpr uint32_t kStructuredEbx = bit_BMI | bit_AVX2 | bit_BMI2;
constexpr uint32_t kExtendedEcx = bit_LAHF_LM | bit_LZCNT;
// Every x86-64 CPU has these, or gyre emulates them, or they are only hints.
constexpr uint32_t kBasicEdx = 0x178bfbff;
constexpr uint32_t kFastStrings = 1 << 9;      // ERMS
constexpr uint32_t kExtendedEdx = 0x28100800;  // long mode, RDTSCP, NX and SYSCALL

constexpr uint32_t kEnabledState = 7;  // x87, SSE and AVX
// XSAVE stores the real CPU's registers, so the reported size has room for AVX-512 and the protection keys.
constexpr uint32_t kSaveAreaBytes = 3072;
constexpr uint64_t kMinSignalStackBytes = 4096;

Leaf RealLeaf(uint32_t number, uint32_t part = 0) {
  Leaf leaf;
  __cpuid_count(number, part, leaf.eax, leaf.ebx, leaf.ecx, leaf.edx);
  return leaf;
}

// The bits of the three feature words that this machine has.
const Leaf& AvailableFeatures() {
  static const Leaf kAvailable = {.eax = RealLeaf(1).ecx & kBasicEcx,
                                  .ebx = RealLeaf(0).eax >= 7 ? RealLeaf(7).ebx & kStructuredEbx : 0,
                                  .ecx = RealLeaf(kExtended + 1).ecx & kExtendedEcx};
  return kAvailable;
}

uint32_t EnabledState() { return (AvailableFeatures().eax & bit_AVX) != 0 ? kEnabledState : 3; }

// The sizes agree with the descriptors of leaf 2.
Leaf CacheLeaf(uint32_t part, uint32_t cores) {
  struct Cache {
    uint32_t type, level, ways, kib;
  };
  constexpr Cache kCaches[] = {{1, 1, 8, 32}, {2, 1, 8, 32}, {3, 2, 8, 1024}, {3, 3, 16, 8192}};
  constexpr uint32_t kLineBytes = 64;
  if (part >= std::size(kCaches)) return {};
  const Cache& cache = kCaches[part];
  const uint32_t sharers = cache.level == 3 ? cores : 1;
  return {cache.type | cache.level << 5 | 1 << 8 | (sharers - 1) << 14 | (cores - 1) << 26,
          (cache.ways - 1) << 22 | (kLineBytes - 1), cache.kib * 1024 / cache.ways / kLineBytes - 1, 0};
}

Leaf TopologyLeaf(uint32_t part, const VirtualCpu& cpu) {
  if (part == 0) return {0, 1, 1 << 8, cpu.index};
  if (part == 1) return {static_cast<uint32_t>(std::bit_width(cpu.count - 1)), cpu.count, 2 << 8 | 1, cpu.index};
  return {0, 0, part & 0xff, cpu.index};
}

Leaf SaveAreaLeaf(uint32_t part) {
  if (part == 0) return {EnabledState(), kSaveAreaBytes, kSaveAreaBytes, 0};
  return part == 2 ? Leaf{256, 576, 0, 0} : Leaf();
}

Leaf BrandLeaf(size_t part) {
  std::array<Leaf, 3> leaves;
  std::memcpy(static_cast<void*>(leaves.data()), kBrand.data(), kBrand.size());
  return leaves[part];
}

Leaf VirtualLeaf(uint32_t number, uint32_t part, const VirtualCpu& cpu) {
  const Leaf& available = AvailableFeatures();
  switch (number) {
    case 0:
      return {0xd, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx};
    case 1:
      return {kSignature, cpu.index << 24 | cpu.count << 16 | 8 << 8, available.eax | bit_RDRND, kBasicEdx};
    case 2:  // With descriptors, and not a reference to leaf 4, glibc needs a third of the queries.
      return {0x7c302c01, 0xe4, 0, 0};
    case 4:
      return CacheLeaf(part, cpu.count);
    case 7:
      return part == 0 ? Leaf{0, available.ebx | kFastStrings | bit_RDSEED, 0, 0} : Leaf();
    case 0xb:
      return TopologyLeaf(part, cpu);
    case 0xd:
      return SaveAreaLeaf(part);
    case kExtended:
      return {kExtended + 8, 0, 0, 0};
    case kExtended + 1:
      return {0, 0, available.ecx, kExtendedEdx};
    case kExtended + 2:
    case kExtended + 3:
    case kExtended + 4:
      return BrandLeaf(number - kExtended - 2);
    case kExtended + 6:
      return {0, 0, 1024 << 16 | 6 << 12 | 64, 0};
    case kExtended + 8:
      return {48 << 8 | 46, 0, 0, 0};
    default:
      return {};
  }
}

// The core number stays virtual, because it would differ between two runs on one machine.
Leaf NativeLeaf(uint32_t number, uint32_t part, const VirtualCpu& cpu) {
  Leaf leaf = RealLeaf(number, part);
  if (number == 1) leaf.ebx = (leaf.ebx & 0xffffff) | cpu.index << 24;
  if (number == 0xb || number == 0x1f || number == kExtended + 0x26) leaf.edx = cpu.index;
  if (number == kExtended + 0x1e) leaf = {cpu.index, cpu.index, 0, 0};
  return leaf;
}

Leaf RealEnabledState() {
  Leaf state;
  if ((RealLeaf(1).ecx & bit_OSXSAVE) != 0) asm volatile("xgetbv" : "=a"(state.eax), "=d"(state.edx) : "c"(0));
  return state;
}

}  // namespace

std::string CpuInfo(uint32_t processors) {
  std::string info;
  for (uint32_t i = 0; i < processors; ++i) {
    absl::StrAppend(&info, "processor\t: ", i,
                    "\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 60\nmodel name\t: gyre\nstepping\t: 3\n"
                    "cpu MHz\t\t: 2000.000\ncache size\t: 8192 KB\nphysical id\t: 0\nsiblings\t: ",
                    processors, "\ncore id\t\t: ", i, "\ncpu cores\t: ", processors,
                    "\nflags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 syscall nx lm nopl pni ssse3 cx16 "
                    "sse4_1 sse4_2 popcnt",
                    HasVirtualCpuFeatures() ? " pclmulqdq fma movbe aes xsave avx f16c lahf_lm abm bmi1 avx2 bmi2" : "",
                    "\n\n");
  }
  return info;
}

bool HideProcessor(Elf64_auxv_t* entry) {
  if (entry->a_type != AT_HWCAP && entry->a_type != AT_HWCAP2 && entry->a_type != AT_MINSIGSTKSZ) return false;
  entry->a_un.a_val = entry->a_type == AT_HWCAP ? kBasicEdx : entry->a_type == AT_HWCAP2 ? 0 : kMinSignalStackBytes;
  return true;
}

void AnswerModelQuery(const TrapSite& site, const VirtualCpu& cpu, Registers* regs) {
  CHECK(AsksForModel(site.kind));
  user_regs_struct& machine = regs->Change();
  Leaf leaf;
  if (site.kind == TrappedKind::kEnabledState) {
    leaf = cpu.is_native ? RealEnabledState() : Leaf{.eax = EnabledState()};
  } else {
    const auto number = static_cast<uint32_t>(machine.rax);
    const auto part = static_cast<uint32_t>(machine.rcx);
    leaf = cpu.is_native ? NativeLeaf(number, part, cpu) : VirtualLeaf(number, part, cpu);
    machine.rbx = leaf.ebx;
    machine.rcx = leaf.ecx;
  }
  machine.rax = leaf.eax;
  machine.rdx = leaf.edx;
  machine.rip += site.length;
  machine.orig_rax = UINT64_MAX;
}

bool HasModelInstructions() { return true; }

std::string RealCpuName() {
  const std::array<Leaf, 4> leaves = {RealLeaf(kExtended + 2), RealLeaf(kExtended + 3), RealLeaf(kExtended + 4)};
  return std::string(absl::StripAsciiWhitespace(reinterpret_cast<const char*>(leaves.data())));
}

bool HasVirtualCpuFeatures() {
  const Leaf& available = AvailableFeatures();
  return available.eax == kBasicEcx && available.ebx == kStructuredEbx && available.ecx == kExtendedEcx;
}

}  // namespace gyre
