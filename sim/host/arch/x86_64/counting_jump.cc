#include "sim/host/arch/counting_jump.h"

#include <sys/syscall.h>

#include <cstring>
#include <utility>

#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/vdso_functions.h"

namespace gyre {
namespace {

constexpr size_t kNearJumpBytes = 5;

bool JumpsInto(absl::Span<const uint8_t> function, uint64_t address, size_t patched) {
  for (size_t at = 0; at < function.size();) {
    const std::optional<ControlFlow> flow = ControlFlowOf(function.subspan(at), address + at);
    if (!flow.has_value() || (flow->target > address && flow->target < address + patched)) return true;
    at += flow->length;
  }
  return false;
}

}  // namespace

std::vector<uint8_t> CountingJump(uint64_t address, uint64_t counter, uint64_t target) {
  constexpr size_t kDistanceAt = 3;
  constexpr size_t kDecrementEnd = 7;
  constexpr size_t kTargetAt = 24;
  constexpr uint8_t kCode[] = {
      0x48, 0xff, 0x0d, 0, 0, 0, 0,  // dec qword [rip + distance]
      0x7e, 0x06,                    // jle trap
      0xff, 0x25, 0x09, 0, 0, 0,     // on: jmp [target]
      0xcc,                          // trap: int3
      0xeb, 0xf7,                    // jmp on
  };
  std::vector<uint8_t> code(kCountingJumpBytes, 0xcc);
  std::memcpy(code.data(), kCode, sizeof kCode);
  const auto distance = static_cast<uint32_t>(counter - (address + kDecrementEnd));
  std::memcpy(&code[kDistanceAt], &distance, sizeof distance);
  std::memcpy(&code[kTargetAt], &target, sizeof target);
  return code;
}

// A breakpoint would not do: it resets the handler of SIGTRAP in a thread that blocks the signal, as servers do.
std::optional<CountingEntry> CountCalls(absl::Span<const uint8_t> function, uint64_t address, uint64_t slot,
                                        uint64_t counter, int8_t weight) {
  constexpr size_t kCounterAt = 3;
  constexpr size_t kWeightAt = 14;
  // The offset of each instruction, and the bytes pushed before it.
  constexpr std::pair<uint64_t, uint64_t> kPushed[] = {{0, 0},   {1, 8},   {11, 8},  {15, 8},  {17, 8}, {18, 16},
                                                       {20, 24}, {25, 24}, {27, 24}, {29, 16}, {30, 8}};
  constexpr uint8_t kCode[] = {
      0x50,                                   // push rax
      0x48, 0xb8, 0,    0, 0, 0, 0, 0, 0, 0,  // mov rax, counter
      0x48, 0x83, 0x28, 0,                    // sub qword [rax], weight
      0x7f, 0x0d,                             // jg on
      0x51, 0x41, 0x53,                       // push rcx; push r11
      0xb8, 24,   0,    0, 0,                 // mov eax, SYS_sched_yield
      0x0f, 0x05,                             // syscall
      0x41, 0x5b, 0x59,                       // pop r11; pop rcx
      0x58,                                   // on: pop rax
  };
  CountingEntry entry{.code = {std::begin(kCode), std::end(kCode)}, .patch = "", .origins = {}};
  for (const auto& [offset, pushed] : kPushed) entry.origins[slot + offset] = {address, pushed};
  std::memcpy(&entry.code[kCounterAt], &counter, sizeof counter);
  entry.code[kWeightAt] = weight;
  size_t moved = 0;
  while (moved < kNearJumpBytes) {
    // Each copy ends with a jump back to the function, which only the last one needs.
    if (moved > 0) entry.code.resize(entry.code.size() - kNearJumpBytes);
    const auto copy = Displace(function.subspan(moved), address + moved, slot + entry.code.size());
    if (!copy.has_value()) return std::nullopt;
    entry.origins[slot + entry.code.size()] = {address + moved, 0};
    entry.code += copy->bytes;
    moved = copy->next - address;
  }
  entry.origins[slot + entry.code.size() - kNearJumpBytes] = {address + moved, 0};
  if (JumpsInto(function, address, kNearJumpBytes)) return std::nullopt;
  const std::vector<uint8_t> jump = JumpFromTo(address, slot);
  entry.patch.assign(jump.begin(), jump.end());
  return entry;
}

}  // namespace gyre
