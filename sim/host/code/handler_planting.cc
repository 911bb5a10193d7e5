#include "sim/host/code/handler_planting.h"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/call_handler.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

// Go's linker puts the runtime first, in half of this.
constexpr uint64_t kSearchedBytes = 1 << 20;
// How far below the program its detours lie: neither heap nor stack grows there.
constexpr uint64_t kBelowProgram = 0x10000;

bool MapCode(NodeState& node, Thread& thread, uint64_t instruction, const CodePatch& code) {
  constexpr uint64_t kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
  const int64_t at = CallAtStart(node, thread, instruction, SYS_mmap,
                                 {code.address, code.bytes.size(), PROT_READ | PROT_EXEC, kFlags, UINT64_MAX, 0});
  return at == static_cast<int64_t>(code.address) &&
         WriteCode(thread.process->pid, code.address, code.bytes.data(), code.bytes.size());
}

std::vector<CodePatch> DetoursOf(pid_t pid) {
  const std::vector<Mapping> mappings = ReadMappings(pid);
  const auto text = std::find_if(mappings.begin(), mappings.end(), [](const Mapping& each) { return each.executable; });
  if (text == mappings.end() || text->path != mappings[0].path || mappings[0].start < 2 * kBelowProgram) return {};
  std::string bytes(std::min(text->end - text->start, kSearchedBytes), '\0');
  if (!ReadMemory(pid, text->start, bytes.data(), bytes.size())) return {};
  return DetoursIn(bytes, text->start, mappings[0].start - kBelowProgram);
}

}  // namespace

void PlantHandler(NodeState& node, Thread& thread, uint64_t instruction) {
  Process& process = *thread.process;
  const CodePatch handler{kHandlerAddress, HandlerCode()};
  // Where threads are preempted after so many instructions, those of a detour would count.
  if (!process.linked_by_go || handler.bytes.empty() || node.config->choose != nullptr) return;
  const std::vector<CodePatch> detours = DetoursOf(process.pid);
  if (detours.empty()) return;
  const SignalsBlocked blocked(thread.tid);
  if (!MapCode(node, thread, instruction, handler) || !MapCode(node, thread, instruction, detours[0])) return;
  for (auto jump = detours.begin() + 1; jump != detours.end(); ++jump) {
    WriteCode(process.pid, jump->address, jump->bytes.data(), jump->bytes.size());
  }
  process.has_handler = true;
}

}  // namespace gyre
