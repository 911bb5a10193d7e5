#include "sim/host/arch/breakpoint.h"

#include <Zydis/Zydis.h>

#include <algorithm>
#include <cstring>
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

// Optimized code uses RBP as an ordinary pointer, and then seldom with a negative offset.
bool AccessesData(const ZydisDecodedInstruction& instruction) {
  constexpr uint8_t kRsp = 4;  // in the field r/m, it selects a SIB byte
  constexpr uint8_t kRbp = 5;
  const auto& raw = instruction.raw;
  if ((instruction.attributes & ZYDIS_ATTRIB_HAS_MODRM) == 0 || raw.modrm.mod == 3) return false;
  if (instruction.mnemonic == ZYDIS_MNEMONIC_LEA || instruction.mnemonic == ZYDIS_MNEMONIC_NOP) return false;
  const uint8_t base = raw.modrm.rm == kRsp ? raw.sib.base : raw.modrm.rm;
  const bool is_frame = raw.rex.B == 0 && (base == kRsp || (base == kRbp && raw.modrm.mod != 0 && raw.disp.value < 0));
  return !is_frame && (instruction.attributes & ZYDIS_ATTRIB_HAS_SEGMENT_FS) == 0;
}

// Sets the 32-bit field at `at` so that an instruction that ends at `end` refers to `target`, if that is in range.
bool SetRelative(uint64_t target, uint64_t end, size_t at, std::string* code) {
  const auto distance = static_cast<int32_t>(target - end);
  std::memcpy(&(*code)[at], &distance, sizeof distance);
  return end + static_cast<uint64_t>(int64_t{distance}) == target;
}

bool AppendJump(std::string_view opcode, uint64_t target, uint64_t slot, std::string* code) {
  code->append(opcode).append(sizeof(int32_t), '\0');
  return SetRelative(target, slot + code->size(), code->size() - sizeof(int32_t), code);
}

}  // namespace

// A call would push the address of the copy. A single step of a repeated instruction runs only one iteration.
std::optional<DisplacedCode> Displace(absl::Span<const uint8_t> code, uint64_t address, uint64_t slot) {
  constexpr std::string_view kJump = "\xe9";
  constexpr uint64_t kRepeats = ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE | ZYDIS_ATTRIB_HAS_REPNE;
  ZydisDecodedInstruction instruction;
  if (!DecodeFirst(code, &instruction) || instruction.address_width != 64) return std::nullopt;
  const ControlFlow::Kind kind = FlowKindOf(instruction);
  if (kind == ControlFlow::Kind::kCall || (instruction.attributes & kRepeats) != 0) return std::nullopt;
  DisplacedCode copy{.bytes = "", .next = address + instruction.length};
  const auto& raw = instruction.raw;
  if (raw.imm[0].is_relative != 0) {
    const bool has_condition = instruction.opcode >> 4 == (instruction.opcode_map == ZYDIS_OPCODE_MAP_0F ? 8 : 7);
    if (kind != ControlFlow::Kind::kJump && !has_condition) return std::nullopt;
    const std::string branch = {'\x0f', static_cast<char>(0x80 | (instruction.opcode & 15))};
    if (!AppendJump(has_condition ? branch : kJump, copy.next + raw.imm[0].value.u, slot, &copy.bytes)) return {};
  } else {
    copy.bytes.assign(code.begin(), code.begin() + instruction.length);
    const uint64_t operand = copy.next + static_cast<uint64_t>(raw.disp.value);
    const bool is_relative = (instruction.attributes & ZYDIS_ATTRIB_IS_RELATIVE) != 0;
    if (is_relative && !SetRelative(operand, slot + instruction.length, raw.disp.offset, &copy.bytes)) return {};
  }
  return AppendJump(kJump, copy.next, slot, &copy.bytes) ? std::optional(copy) : std::nullopt;
}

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
  flow.accesses_data = flow.kind == ControlFlow::Kind::kNext && AccessesData(instruction);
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
