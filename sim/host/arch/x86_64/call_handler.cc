// A detour replaces only what stands before a SYSCALL instruction, and ends at that instruction or behind it. So a call
// that stops does so where it always did, and no signal handler or traceback of the runtime ever sees our code.
#include "sim/host/arch/call_handler.h"

#include <cstring>

#include "sim/host/arch/call_desk.h"

// The section of handler_code.cc, whose bounds the linker gives these names; and where it is entered.
extern "C" const char gyre_handler_begin[] __asm__("__start_gyre_handler");
extern "C" const char gyre_handler_end[] __asm__("__stop_gyre_handler");
extern "C" const char gyre_handler_entry[];

namespace gyre {
namespace {

using std::string_view_literals::operator""sv;  // NOLINT(misc-unused-using-decls): it is used, for bytes with NUL

constexpr std::string_view kCall = "\x0f\x05"sv;           // syscall
constexpr std::string_view kGate = "\x0f\x05\xc3"sv;       // syscall; ret
constexpr size_t kGateBytes = 64;                          // with padding, so that the code keeps its alignment
constexpr size_t kJumpBytes = 5;

// Assembly of Go's runtime around a SYSCALL. `moved` has room for a jump, and nothing jumps into it.
constexpr struct {
  std::string_view before, moved, after;
} kSites[] = {
    // runtime.epollwait, up to Go 1.19
    {"\x49\xc7\xc0\x00\x00\x00\x00"sv, "\xb8\x19\x01\x00\x00"sv, "\x89\x44\x24\x20\xc3"sv},
    // runtime.futex
    {"\x44\x8b\x4c\x24\x28"sv, "\xb8\xca\x00\x00\x00"sv, "\x89\x44\x24\x30\xc3"sv},
    // Syscall6, from Go 1.19 on: all calls of the program's, and later epoll's too
    {"\x49\x89\xf2\x48\x89\xfa"sv, "\x48\x89\xce\x48\x89\xdf"sv, "\x48\x3d\x01\xf0\xff\xff"sv},
};

template <typename Integer>
void Append(Integer value, std::string* code) {
  char bytes[sizeof value];
  std::memcpy(bytes, &value, sizeof value);
  code->append(bytes, sizeof value);
}

// From the end of an instruction.
int32_t Distance(uint64_t end, uint64_t target) { return static_cast<int32_t>(target - end); }

}  // namespace

std::string HandlerCode() {
  std::string code(kGate);
  code.resize(kGateBytes, '\xcc');
  return code.append(gyre_handler_begin, gyre_handler_end);
}

uint64_t GateAddress() { return kHandlerAddress + kCall.size(); }

std::vector<CodePatch> DetoursIn(std::string_view text, uint64_t address, uint64_t near) {
  if (near > address || address + text.size() - near > INT32_MAX) return {};
  const uint64_t entry = kHandlerAddress + kGateBytes + static_cast<uint64_t>(gyre_handler_entry - gyre_handler_begin);
  std::vector<CodePatch> patches(1);
  std::string detours;
  for (const auto& site : kSites) {
    const std::string whole = std::string(site.before).append(site.moved).append(kCall).append(site.after);
    const void* found = memmem(text.data(), text.size(), whole.data(), whole.size());
    if (found == nullptr) continue;
    const uint64_t moved = address + static_cast<uint64_t>(static_cast<const char*>(found) - text.data()) +
                           site.before.size();
    std::string jump = "\xe9";
    Append(Distance(moved + kJumpBytes, near + detours.size()), &jump);
    jump.resize(site.moved.size(), '\xcc');
    patches.push_back({moved, jump});
    // SYSCALL destroys rcx and r11, so they are free.
    detours.append(site.moved).append("\x48\x8d\x0d");  // lea rcx, [the SYSCALL]
    Append(Distance(near + detours.size() + sizeof(int32_t), moved + site.moved.size()), &detours);
    detours.append("\x49\xbb");  // mov r11, entry
    Append(entry, &detours);
    detours.append("\x41\xff\xe3");  // jmp r11
  }
  if (detours.empty()) return {};
  patches[0] = {near, detours};
  return patches;
}

}  // namespace gyre
