#include "sim/host/arch/breakpoint.h"

#include <Zydis/Zydis.h>

#include <algorithm>
#include <iterator>

namespace gyre {
namespace {

bool DecodeFirst(absl::Span<const uint8_t> code, ZydisDecodedInstruction* instruction) {
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  return ZYAN_SUCCESS(ZydisDecoderDecodeInstruction(&decoder, nullptr, code.data(), code.size(), instruction));
}

ControlFlow::Kind FlowKindOf(const ZydisDecodedInstruction& instruction) {
  using Kind = ControlFlow::Kind;
  const ZydisInstructionCategory category = instruction.meta.category;
  const ZydisMnemonic name = instruction.mnemonic;
  if (category == ZYDIS_CATEGORY_CALL) return Kind::kCall;
  if (category == ZYDIS_CATEGORY_COND_BR) return Kind::kBranch;
  if (category == ZYDIS_CATEGORY_UNCOND_BR) return Kind::kJump;
  if (category == ZYDIS_CATEGORY_RET || name == ZYDIS_MNEMONIC_UD2 || name == ZYDIS_MNEMONIC_HLT) return Kind::kEnd;
  const bool has_memory = (instruction.attributes & ZYDIS_ATTRIB_HAS_MODRM) != 0 && instruction.raw.modrm.mod != 3;
  const bool is_locked = (instruction.attributes & ZYDIS_ATTRIB_HAS_LOCK) != 0;
  return is_locked || (name == ZYDIS_MNEMONIC_XCHG && has_memory) ? Kind::kAtomic : Kind::kNext;
}

}  // namespace

std::string_view BreakpointInstruction() { return "\xcc"; }

std::optional<uint64_t> BreakpointAddress(const siginfo_t& info, const Registers& regs) {
  return info.si_code == SI_KERNEL ? std::optional(regs.instruction() - 1) : std::nullopt;
}

// These instructions enter the kernel, expose the trap flag, or are replaced by gyre (instructions.h).
bool CanBreakAt(absl::Span<const uint8_t> code, size_t offset) {
  constexpr ZydisMnemonic kUnsafe[] = {ZYDIS_MNEMONIC_CPUID,  ZYDIS_MNEMONIC_INT,    ZYDIS_MNEMONIC_INT1,
                                       ZYDIS_MNEMONIC_INT3,   ZYDIS_MNEMONIC_POPFQ,  ZYDIS_MNEMONIC_PUSHFQ,
                                       ZYDIS_MNEMONIC_RDRAND, ZYDIS_MNEMONIC_RDSEED, ZYDIS_MNEMONIC_RDTSC,
                                       ZYDIS_MNEMONIC_RDTSCP, ZYDIS_MNEMONIC_SYSCALL};
  ZydisDecodedInstruction instruction;
  return offset < code.size() && DecodeFirst(code.subspan(offset), &instruction) &&
         std::find(std::begin(kUnsafe), std::end(kUnsafe), instruction.mnemonic) == std::end(kUnsafe);
}

std::optional<ControlFlow> ControlFlowOf(absl::Span<const uint8_t> code, uint64_t address) {
  ZydisDecodedInstruction instruction;
  if (!DecodeFirst(code, &instruction)) return std::nullopt;
  ControlFlow flow{FlowKindOf(instruction), instruction.length};
  const uint64_t next = address + flow.length;
  const bool leaves = flow.kind == ControlFlow::Kind::kCall || flow.kind == ControlFlow::Kind::kJump;
  if (instruction.raw.imm[0].is_relative != 0) {
    flow.target = next + instruction.raw.imm[0].value.u;
  } else if (leaves && (instruction.attributes & ZYDIS_ATTRIB_IS_RELATIVE) != 0) {
    flow.slot = next + static_cast<uint64_t>(instruction.raw.disp.value);
  }
  return flow;
}

uint64_t SlotOfPltEntry(absl::Span<const uint8_t> code, uint64_t address) {
  constexpr int kMaxInstructions = 3;  // ENDBR64 and a MOV may precede the jump
  size_t at = 0;
  for (int i = 0; i < kMaxInstructions; ++i) {
    const std::optional<ControlFlow> flow = ControlFlowOf(code.subspan(at), address + at);
    if (!flow.has_value()) return 0;
    if (flow->kind != ControlFlow::Kind::kNext) return flow->slot;
    at += flow->length;
  }
  return 0;
}

}  // namespace gyre
