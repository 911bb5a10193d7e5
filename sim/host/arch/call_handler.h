// The code by which a program makes calls that need no stop (calls/handled_calls.cc), and how a place that makes such
// calls is led there. Any thread.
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

// The code for kHandlerAddress, the gate with which it begins, and the address that detours lead to.
std::string HandlerCode();
std::string GateCode();
uint64_t HandlerEntry();
// Where a call that is made at the gate says it comes from: seccomp(2), instruction_pointer.
uint64_t GateAddress();
// Whether the handler makes calls of this number at the gate.
bool PassesGate(uint64_t nr);

// The code around a system call's instruction, at which a thread has just made the call `nr`.
struct CallSite {
  static constexpr size_t kBytesBefore = 48;
  static constexpr size_t kBytesFrom = 128;
  uint64_t address = 0;  // of the instruction
  uint64_t nr = 0;
  std::string_view code;  // from kBytesBefore before it
};
// Leads the site's calls through the handler, by way of free memory at `island`. The first patch is what goes there.
// Empty if the code has no room for a jump, or the island is too far away.
std::vector<CodePatch> DetourOf(const CallSite& site, uint64_t island);

}  // namespace gyre
