// The in-process fast path for system calls that need no ptrace stop (calls/handled_calls.cc), and the patches that
// redirect a call site to it. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace gyre {

struct CodePatch {
  uint64_t address = 0;
  std::string bytes;
};

// The code for kHandlerAddress, the gate at its start, and the address that detours jump to.
std::string HandlerCode();
std::string GateCode();
uint64_t HandlerEntry();
// The instruction_pointer that seccomp(2) reports for a system call through the gate.
uint64_t GateAddress();
// Whether the fast path makes this system call through the gate.
bool PassesGate(uint64_t nr);

// The code around a system call's instruction, at which a thread has just made the call `nr`.
struct CallSite {
  static constexpr size_t kBytesBefore = 48;
  static constexpr size_t kBytesFrom = 128;
  uint64_t address = 0;  // of the instruction
  uint64_t nr = 0;
  std::string_view code;  // from kBytesBefore before it
};
// Redirects the site's calls through the fast path, using free memory at `island`. The first patch is the island's
// code. Empty if the site has no room for a jump, or the island is too far away.
std::vector<CodePatch> DetourOf(const CallSite& site, uint64_t island);

}  // namespace gyre
