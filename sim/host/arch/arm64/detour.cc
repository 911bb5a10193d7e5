// A detour replaces only the instruction before an SVC, and returns to that SVC or just after it. So a ptrace stop
// happens at the original address, and no signal handler or traceback of the program ever sees gyre's code.
#include "sim/host/arch/call_handler.h"

#include <algorithm>
#include <cstring>
#include <initializer_list>

#include "sim/host/arch/call_desk.h"

namespace gyre {
namespace {

constexpr uint32_t kCall = 0xd4000001;  // svc #0
constexpr uint64_t kWordBytes = 4;

std::string BytesOf(std::initializer_list<uint32_t> instructions) {
  return {reinterpret_cast<const char*>(instructions.begin()), instructions.size() * kWordBytes};
}

uint32_t InstructionAt(std::string_view code, size_t at) {
  uint32_t instruction = 0;
  std::memcpy(&instruction, code.data() + at, sizeof instruction);
  return instruction;
}

uint32_t BranchFrom(uint64_t address, uint64_t target) {
  return 0x14000000 | (static_cast<uint32_t>((target - address) >> 2) & 0x3ffffff);
}

// Whether the instruction is position-independent and does not branch. The classes are those of the architecture's
// manual, "A64 instruction set encoding".
bool MayBeMoved(uint32_t instruction) {
  constexpr struct {
    uint32_t mask, bits;
  } kClasses[] = {
      {0x1f800000, 0x12800000},  // move wide: mov x8, #nr
      {0x1f800000, 0x11000000},  // add or subtract an immediate
      {0x1f800000, 0x12000000},  // logical with an immediate
      {0x1f800000, 0x13000000},  // bitfield: sxtw
      {0x1e000000, 0x0a000000},  // logical or add with a register: mov
      {0x3f000000, 0x39000000},  // load or store at an offset: Go's arguments
      {0x3e000000, 0x28000000},  // load or store a pair
  };
  return std::any_of(std::begin(kClasses), std::end(kClasses),
                     [&](const auto& kind) { return (instruction & kind.mask) == kind.bits; });
}

}  // namespace

std::string GateCode() { return BytesOf({kCall, 0xd65f03c0}); }  // svc #0; ret

uint64_t GateAddress() { return kHandlerAddress + kWordBytes; }

std::vector<CodePatch> DetourOf(const CallSite& site, uint64_t island) {
  constexpr uint64_t kReach = (uint64_t{128} << 20) - 4096;
  constexpr size_t kCallAt = CallSite::kBytesBefore;
  if (std::max(site.address, island) - std::min(site.address, island) > kReach) return {};
  if (site.code.size() < kCallAt + kWordBytes || InstructionAt(site.code, kCallAt) != kCall) return {};
  const uint32_t moved = InstructionAt(site.code, kCallAt - kWordBytes);
  if (!MayBeMoved(moved)) return {};

  // SVC preserves all registers and the flags, so there is no scratch register. But x8 holds only a small number, so
  // the clock page's address can be added to it. The sum points to a slot in that page where x30 can be saved.
  constexpr uint32_t kSpill = kSpillOffset / 8 << 10;
  constexpr uint32_t kSave = 0xf900011e | kSpill, kRestore = 0xf940011e | kSpill;  // str, ldr x30, [x8, #kSpillOffset]
  constexpr uint32_t kNumberOnly = 0x92401d08;                                     // and x8, x8, #0xff
  constexpr uint32_t kRotateBack = 0x93c8e108;                                     // ror x8, x8, #56
  const auto branch = [&](uint64_t index, uint64_t target) { return BranchFrom(island + index * kWordBytes, target); };
  const auto entry = static_cast<uint32_t>(HandlerEntry() - kClockPageAddress);
  const std::string detour = BytesOf({
      moved,
      0x93c82108,            // ror x8, x8, #8
      0x35000008 | 14 << 5,  // cbnz w8, large
      kRotateBack,
      0xf2d555c8,  // movk x8, #0xaaae, lsl #32
      kSave,
      0xd2d555de,                          // movz x30, #0xaaae, lsl #32
      0xf2a0001e | (entry >> 16) << 5,     // movk x30, #entry, lsl #16
      0xf280001e | (entry & 0xffff) << 5,  // movk x30, #entry
      0xd63f03c0,                          // blr x30
      kRestore,
      kNumberOnly,
      branch(12, site.address),  // declined
      kRestore,
      kNumberOnly,
      branch(15, site.address + kWordBytes),  // done
      kRotateBack,
      branch(17, site.address),  // large
  });
  const uint64_t from = site.address - kWordBytes;
  return {{island, detour}, {from, BytesOf({BranchFrom(from, island)})}};
}

}  // namespace gyre
