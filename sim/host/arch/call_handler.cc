// The fast path's layout in a program: the gate, followed by the code of handler_code.cc.
#include "sim/host/arch/call_handler.h"

#include "sim/host/arch/call_desk.h"

// The bounds of handler_code.cc's section, which the linker defines, and its entry point.
extern "C" const char gyre_handler_begin[] __asm__("__start_gyre_handler");
extern "C" const char gyre_handler_end[] __asm__("__stop_gyre_handler");
extern "C" const char gyre_handler_entry[];

namespace gyre {
namespace {

constexpr size_t kGateBytes = 64;  // with padding, so that the code keeps its alignment

}  // namespace

std::string HandlerCode() {
  std::string code = GateCode();
  code.resize(kGateBytes);
  return code.append(gyre_handler_begin, gyre_handler_end);
}

uint64_t HandlerEntry() {
  return kHandlerAddress + kGateBytes + static_cast<uint64_t>(gyre_handler_entry - gyre_handler_begin);
}

}  // namespace gyre
