#include "sim/host/arch/counter_detour.h"

#include <algorithm>
#include <cstring>

#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/vdso_functions.h"

// This is TickForTrappedRead (tracee/cpu_time.cc) and Emulate. The numbers before (%rdx) are offsets in ClockPage. The
// code keeps the flags and the red zone. Its last instruction is the trap, which a served read skips.
__asm__(R"(
.pushsection .rodata
.macro COUNTER_DETOUR name, sets_processor
.global \name, \name\()_end
.hidden \name, \name\()_end
\name:
    lea -128(%rsp), %rsp
    push %rcx
    lahf
    seto %al
    push %rax
    movabs $0x560000000000, %rdx
    mov 80(%rdx), %ecx
    shr $14, %ecx
    mov $6, %eax
    cmp %eax, %ecx
    cmova %eax, %ecx
    mov $997, %eax
    shl %cl, %eax
    sub $997, %eax
    add (%rdx), %rax
    imul $0x61c88647, %eax, %ecx
    shr $22, %ecx
    and 56(%rdx), %rcx
    add %rax, %rcx
    add 8(%rdx), %rcx
    pop %rax
    cmp 16(%rdx), %rcx
    jge 1f
    mov %rcx, (%rdx)
    incq 40(%rdx)
    incl 80(%rdx)
    add 32(%rdx), %rcx
    add %rcx, %rcx
    push %rcx
    add $127, %al
    sahf
  .if \sets_processor
    mov 48(%rdx), %ecx
  .else
    mov 8(%rsp), %rcx
  .endif
    mov (%rsp), %eax
    mov 4(%rsp), %edx
    lea 144(%rsp), %rsp
    jmp 2f
1:  add $127, %al
    sahf
    pop %rcx
    lea 128(%rsp), %rsp
    ud2
  .if \sets_processor
    nop
  .endif
2:
\name\()_end:
.endm
COUNTER_DETOUR gyre_rdtsc, 0
COUNTER_DETOUR gyre_rdtscp, 1
.popsection
)");

extern "C" const char gyre_rdtsc[], gyre_rdtsc_end[], gyre_rdtscp[], gyre_rdtscp_end[];

namespace gyre {
namespace {

static_assert(kClockPageAddress == 0x560000000000);

// Whether the byte may belong to a direct jump to `target`. Nothing shows where instructions begin. So decoding starts
// at 15 consecutive bytes, of which one is the start of an instruction.
bool MayBeJump(absl::Span<const uint8_t> code, size_t byte, uint64_t target) {
  constexpr size_t kLongestInstruction = 15;
  const size_t first = byte - std::min(byte, kBytesBefore);
  bool is_decoded = false;
  for (size_t start = first; start < first + kLongestInstruction; ++start) {
    std::optional<ControlFlow> flow;
    for (size_t at = start; at <= byte && (flow = ControlFlowOf(code.subspan(at), at));) at += flow->length;
    if (flow.has_value() && flow->target == target) return true;
    is_decoded = is_decoded || flow.has_value();
  }
  return !is_decoded;
}

bool MayJumpInto(absl::Span<const uint8_t> code, uint64_t site) {
  const auto is_inside = [&](size_t end, int64_t distance) {
    const uint64_t target = end + static_cast<uint64_t>(distance);
    return target - site - 1 < CounterDetour::kJumpBytes - 1 && MayBeJump(code, end - 1, target);
  };
  for (size_t at = 0; at + 1 + sizeof(int32_t) <= code.size(); ++at) {
    int32_t distance = 0;
    std::memcpy(&distance, &code[at + 1], sizeof distance);
    const bool is_short = code[at] >> 4 == 0x7 || code[at] == 0xeb || code[at] >> 2 == 0xe0 >> 2;
    const bool is_near = code[at] >> 4 == 0x8 || code[at] == 0xe8 || code[at] == 0xe9;
    if (is_short && is_inside(at + 2, static_cast<int8_t>(distance))) return true;
    if (is_near && is_inside(at + 1 + sizeof distance, distance)) return true;
  }
  return false;
}

}  // namespace

std::optional<CounterDetour> DetourOfCounter(absl::Span<const uint8_t> code, uint64_t address, const TrapSite& site,
                                             uint64_t slot) {
  if (MayJumpInto(code, site.offset)) return std::nullopt;
  const bool sets_processor = site.kind == TrappedKind::kCounterAndProcessor;
  if (site.length != (sets_processor ? 3 : 2)) return std::nullopt;
  CounterDetour detour;
  detour.code = sets_processor ? std::string(gyre_rdtscp, gyre_rdtscp_end) : std::string(gyre_rdtsc, gyre_rdtsc_end);
  detour.trap = slot + detour.code.size() - site.length;
  const size_t end = site.offset + CounterDetour::kJumpBytes;
  for (size_t at = site.offset + site.length; at < end;) {
    const std::optional<ControlFlow> flow = ControlFlowOf(code.subspan(at), address + at);
    const std::optional<DisplacedCode> copy = Displace(code.subspan(at), address + at, slot + detour.code.size());
    // The byte 0F begins each of gyre's traps, and SYSCALL.
    if (!flow || !copy || flow->kind != ControlFlow::Kind::kNext || code[at] == 0x0f) return std::nullopt;
    at += flow->length;
    // Each copy ends with a jump back, which only the last one needs.
    detour.code += at < end ? copy->bytes.substr(0, flow->length) : copy->bytes;
  }
  detour.jump = JumpFromTo(address + site.offset, slot);
  return detour;
}

}  // namespace gyre
