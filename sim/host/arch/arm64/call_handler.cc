// There is no handler for arm64: each call that may block stops.
#include "sim/host/arch/call_handler.h"

namespace gyre {

std::string HandlerCode() { return {}; }
uint64_t GateAddress() { return 0; }
bool PassesGate(uint64_t) { return false; }
std::vector<CodePatch> DetourOf(const CallSite&, uint64_t) { return {}; }

}  // namespace gyre
