// The code by which a program of Go's makes calls that need no stop (calls/handled_calls.cc), and how its runtime is
// led there. Any thread.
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

// The code for kHandlerAddress; empty where the architecture has no handler.
std::string HandlerCode();
// Where a call that is made at the gate says it comes from: seccomp(2), instruction_pointer. 0: there is no gate.
uint64_t GateAddress();
// Leads the runtime's calls in `text`, which lies at `address`, through the handler, by way of free memory at `near`.
// The first patch is what goes there. Empty if there are none, or `near` is too far away.
std::vector<CodePatch> DetoursIn(std::string_view text, uint64_t address, uint64_t near);

}  // namespace gyre
