// There is no handler for arm64: each call that may block stops.
#include "sim/host/arch/call_handler.h"

namespace gyre {

std::string HandlerCode() { return {}; }
uint64_t GateAddress() { return 0; }
std::vector<CodePatch> DetoursIn(std::string_view, uint64_t, uint64_t) { return {}; }

}  // namespace gyre
