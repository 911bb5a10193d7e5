// The encodings are those of the Arm Architecture Reference Manual, "A64 instruction set encoding".
#include "sim/host/arch/breakpoint.h"

#include <cstring>

#include "sim/host/arch/architecture.h"

namespace gyre {
namespace {

// 0, which is not an instruction, beyond the end.
uint32_t InstructionWordAt(absl::Span<const uint8_t> code, size_t offset) {
  uint32_t word = 0;
  if (offset + sizeof word <= code.size()) std::memcpy(&word, &code[offset], sizeof word);
  return word;
}

uint64_t SignedField(uint32_t word, int first, int bits) {
  return static_cast<uint64_t>(int64_t{static_cast<int32_t>(word << (32 - first - bits)) >> (32 - bits)});
}

}  // namespace

std::string_view BreakpointInstruction() { return {"\x00\x00\x20\xd4", 4}; }  // BRK #0

std::optional<uint64_t> BreakpointAddress(const siginfo_t& info, const Registers& regs) {
  return info.si_code == TRAP_BRKPT ? std::optional(regs.instruction()) : std::nullopt;
}

bool CanBreakAt(absl::Span<const uint8_t> code, size_t offset) {
  constexpr size_t kMaxSequenceBytes = 64;
  const uint32_t word = InstructionWordAt(code, offset);
  const bool traps = word >> 24 == 0xd4 || word >> 20 == 0xd53;  // SVC, BRK and MRS
  if (offset % 4 != 0 || word == 0 || traps) return false;
  // A stop between a load exclusive and its store makes the store fail.
  for (size_t back = 0; back <= offset && back < kMaxSequenceBytes; back += 4) {
    const uint32_t kind = InstructionWordAt(code, offset - back) & 0x3fc00000;
    if (kind == 0x08400000) return false;
    // An interrupt can make the store fail too, so the branch that retries runs an unknown number of times.
    if (kind == 0x08000000) return back > 4;
  }
  return true;
}

std::optional<ControlFlow> ControlFlowOf(absl::Span<const uint8_t> code, uint64_t address) {
  using Kind = ControlFlow::Kind;
  const uint32_t word = InstructionWordAt(code, 0);
  const auto direct = [&](Kind kind, int first, int bits) {
    return ControlFlow{kind, 4, address + 4 * SignedField(word, first, bits)};
  };
  if (word == 0) return std::nullopt;
  if (word >> 26 == 0x25) return direct(Kind::kCall, 0, 26);                                        // BL
  if (word >> 26 == 0x05) return direct(Kind::kJump, 0, 26);                                        // B
  if (word >> 24 == 0x54 || (word >> 25 & 0x3f) == 0x1a) return direct(Kind::kBranch, 5, 19);       // B.cond, CBZ
  if ((word >> 25 & 0x3f) == 0x1b) return direct(Kind::kBranch, 5, 14);                             // TBZ
  if (word >> 25 == 0x6b) return ControlFlow{(word >> 21 & 7) == 1 ? Kind::kCall : Kind::kEnd, 4};  // BLR, BR, RET
  const bool is_ordered = (word & 0x3fa00000) == 0x08800000;                                        // LDAR, STLR
  if (is_ordered || IsAtomicInstruction(word)) return ControlFlow{Kind::kAtomic, 4};
  const bool loads_or_stores = (word & 0x0a000000) == 0x08000000 && (word & 0x3b000000) != 0x18000000;  // no literal
  const uint32_t base = word >> 5 & 31;
  return ControlFlow{.length = 4, .accesses_data = loads_or_stores && base != 29 && base != 31};  // FP, SP
}

// Not implemented: each instruction under a breakpoint is single-stepped.
std::optional<DisplacedCode> Displace(absl::Span<const uint8_t>, uint64_t, uint64_t) { return std::nullopt; }

uint64_t SlotOfPltEntry(absl::Span<const uint8_t> code, uint64_t address) {
  const size_t at = InstructionWordAt(code, 0) == 0xd503245f ? 4 : 0;  // BTI C
  const uint32_t page = InstructionWordAt(code, at);                   // ADRP x16
  const uint32_t load = InstructionWordAt(code, at + 4);               // LDR x17, [x16, offset]
  if ((page & 0x9f00001f) != 0x90000010 || (load & 0xffc003ff) != 0xf9400211) return 0;
  const uint64_t pages = SignedField(page, 5, 19) << 2 | (page >> 29 & 3);
  return ((address + at) & ~uint64_t{0xfff}) + (pages << 12) + uint64_t{load >> 10 & 0xfff} * 8;
}

}  // namespace gyre
