// A detour replaces only the instructions before a SYSCALL instruction, and returns to that instruction or just after
// it. So a ptrace stop happens at the original address, and no signal handler or traceback of the program ever sees
// gyre's code.
#include "sim/host/arch/call_handler.h"

#include <Zydis/Zydis.h>

#include <algorithm>
#include <cstring>
#include <optional>

#include "sim/host/arch/call_desk.h"

namespace gyre {
namespace {

using std::string_view_literals::operator""sv;  // NOLINT(misc-unused-using-decls): it is used, for bytes with NUL

constexpr std::string_view kCall = "\x0f\x05"sv;  // syscall
constexpr size_t kJumpBytes = 5;
constexpr size_t kCallAt = CallSite::kBytesBefore;  // in a site's code

// Instructions that libraries have before a SYSCALL, in addition to `mov $nr, %eax`. `moved` is position-independent,
// and nothing jumps into it.
constexpr struct {
  std::string_view before, moved;
} kLeadIns[] = {
    {""sv, "\x31\xc0"sv},                                          // xor %eax, %eax: read
    {""sv, "\x4c\x8b\x4c\x24\x08"sv},                              // mov 8(%rsp), %r9: glibc's syscall()
    {""sv, "\x4c\x89\x5c\x24\x08"sv},                              // mov %r11, 8(%rsp): calls that can be cancelled
    {"\x49\x89\xf2\x48\x89\xfa"sv, "\x48\x89\xce\x48\x89\xdf"sv},  // Go's Syscall6, from 1.19 on
};

template <typename Integer>
void Append(Integer value, std::string* code) {
  char bytes[sizeof value];
  std::memcpy(bytes, &value, sizeof value);
  code->append(bytes, sizeof value);
}

// From the end of an instruction.
int32_t Distance(uint64_t end, uint64_t target) { return static_cast<int32_t>(target - end); }

CodePatch JumpAt(uint64_t address, uint64_t target) {
  CodePatch jump{address, "\xe9"};
  Append(Distance(address + kJumpBytes, target), &jump.bytes);
  return jump;
}

std::optional<ZydisDecodedInstruction> InstructionAt(std::string_view code, size_t at) {
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  ZydisDecodedInstruction instruction;
  const bool is_valid = at < code.size() && ZYAN_SUCCESS(ZydisDecoderDecodeInstruction(
                                                &decoder, nullptr, code.data() + at, code.size() - at, &instruction));
  return is_valid ? std::optional(instruction) : std::nullopt;
}

// Whether an instruction begins at `place`, rather than the tail of a longer instruction. Decoding from any offset
// synchronizes after a few instructions, so every decoding that reaches the call must pass through `place`.
bool BeginsInstruction(std::string_view code, size_t place) {
  constexpr size_t kStarts = 4;
  bool any = false;
  for (size_t start = 0; start < kStarts; ++start) {
    size_t at = start;
    bool passes = false;
    while (at < kCallAt) {
      passes = passes || at == place;
      const std::optional<ZydisDecodedInstruction> instruction = InstructionAt(code, at);
      at += instruction.has_value() ? instruction->length : 1;
    }
    if (at == kCallAt && !passes) return false;
    any = any || at == kCallAt;
  }
  return any;
}

// The instructions before the call that a jump can replace; empty if they are not known.
std::string_view MovedAt(const CallSite& site) {
  const std::string_view code = site.code.substr(0, kCallAt);
  std::string sets_number = "\xb8";
  Append(static_cast<uint32_t>(site.nr), &sets_number);
  size_t length = code.ends_with(sets_number) ? sets_number.size() : 0;
  for (const auto& [before, moved] : kLeadIns) {
    if (code.ends_with(std::string(before).append(moved))) length = moved.size();
  }
  return length != 0 && BeginsInstruction(site.code, kCallAt - length) ? code.substr(kCallAt - length) : ""sv;
}

// The first padding after the call that has room for a jump, and that execution cannot fall into.
std::optional<size_t> PaddingIn(std::string_view code) {
  bool has_left = false;
  for (size_t at = kCallAt;;) {
    const std::optional<ZydisDecodedInstruction> instruction = InstructionAt(code, at);
    if (!instruction.has_value()) return std::nullopt;
    if (has_left && instruction->mnemonic == ZYDIS_MNEMONIC_NOP && instruction->length >= kJumpBytes) return at;
    has_left = instruction->mnemonic == ZYDIS_MNEMONIC_RET || instruction->mnemonic == ZYDIS_MNEMONIC_JMP;
    at += instruction->length;
  }
}

}  // namespace

std::string GateCode() { return std::string(kCall) + "\xc3"; }  // ret

uint64_t GateAddress() { return kHandlerAddress + kCall.size(); }

std::vector<CodePatch> DetourOf(const CallSite& site, uint64_t island) {
  constexpr uint64_t kReach = INT32_MAX - 4096;
  if (std::max(site.address, island) - std::min(site.address, island) > kReach) return {};
  if (site.code.size() < kCallAt || !site.code.substr(kCallAt).starts_with(kCall)) return {};
  const std::string_view moved = MovedAt(site);
  if (moved.empty()) return {};

  // SYSCALL destroys rcx and r11, so they are free.
  std::string detour = std::string(moved).append("\x48\x8d\x0d");  // lea rcx, [the SYSCALL]
  Append(Distance(island + detour.size() + sizeof(int32_t), site.address), &detour);
  detour.append("\x49\xbb");  // mov r11, entry
  Append(HandlerEntry(), &detour);
  detour.append("\x41\xff\xe3");  // jmp r11

  const uint64_t from = site.address - moved.size();
  if (moved.size() >= kJumpBytes) {
    CodePatch jump = JumpAt(from, island);
    jump.bytes.resize(moved.size(), '\xcc');
    return {{island, detour}, jump};
  }
  // Two bytes hold only a short jump, which leads to a long jump in the padding.
  const std::optional<size_t> padding = PaddingIn(site.code);
  if (!padding.has_value()) return {};
  static_assert(CallSite::kBytesFrom - kJumpBytes <= INT8_MAX);
  const size_t distance = *padding - kCallAt;
  return {{island, detour}, JumpAt(site.address + distance, island), {from, {'\xeb', static_cast<char>(distance)}}};
}

}  // namespace gyre
