// A ptrace stop reveals the call site, so no code is scanned, and a program that makes few calls pays nothing. The new
// pages are at addresses that the kernel does not use, and /proc does not list them (files/sealed_files.cc). A program
// therefore cannot observe when they are mapped.
#include "sim/host/code/handler_planting.h"

#include <sys/syscall.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/base/check.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/call_handler.h"
#include "sim/host/arch/counter_detour.h"
#include "sim/host/arch/vdso_functions.h"
#include "sim/host/tracee/code_patcher.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

// The fast path and its first detour cost about as much as ten stops, each further detour as much as two.
constexpr uint32_t kStopsUntilHandler = 16;
constexpr uint32_t kStopsUntilDetour = 2;
constexpr uint32_t kTrapsUntilDetour = 64;
constexpr uint32_t kTried = UINT32_MAX;
// The distance from the program down to its island. Neither the heap nor the stack grows there.
constexpr uint64_t kBelowProgram = 0x10000;

// The kernel maps libraries downwards from the last mapping before the stack, and leaves 128 MiB or more above it.
std::vector<Detours::Island> IslandsOf(pid_t pid) {
  std::vector<Mapping> mappings = ReadMappings(pid);
  std::erase_if(mappings, [](const Mapping& mapping) { return mapping.start == kClockPageAddress; });
  std::vector<Detours::Island> islands;
  for (size_t i = 1; i < mappings.size(); ++i) {
    if (mappings[i].path == "[stack]") islands.push_back({mappings[i - 1].end});
  }
  if (!mappings.empty() && mappings[0].start >= 2 * kBelowProgram) {
    islands.push_back({mappings[0].start - kBelowProgram});
    return islands;
  }
  // Go's programs for arm64 begin at the lowest address, and leave room between their segments.
  for (size_t i = 1; i < mappings.size() && mappings[i].inode == mappings[0].inode; ++i) {
    if (mappings[i - 1].end == mappings[i].start) continue;
    islands.push_back({mappings[i - 1].end});
    break;
  }
  return islands;
}

// Code that the program writes itself may be moved, or shared with others.
bool IsFileBacked(const Process& process, uint64_t address) {
  if (!process.code_changes_unseen) return true;
  const std::vector<Mapping> found = ReadMappings(process.pid, address, address + 1);
  return !found.empty() && found[0].inode != 0 && !found[0].shared && !found[0].writable;
}

bool PlantHandler(Thread& thread, CodePatcher& patcher) {
  const std::string code = HandlerCode();
  return MapPages(thread, kHandlerAddress, code.size()) && patcher.Write(kHandlerAddress, code);
}

void PlantDetour(Call& call, uint64_t address) {
  Detours& detours = *call.thread.process->detours;
  std::string code(CallSite::kBytesBefore + CallSite::kBytesFrom, '\0');
  if (!ReadMemory(call.pid(), address - CallSite::kBytesBefore, code.data(), code.size())) return;
  if (detours.islands.empty()) detours.islands = IslandsOf(call.pid());
  for (Detours::Island& island : detours.islands) {
    const std::vector<CodePatch> patches = DetourOf({address, call.nr, code}, island.address + island.used);
    if (patches.empty() || island.used + patches[0].bytes.size() > PageSize()) continue;
    if (!IsFileBacked(*call.thread.process, address)) return;
    CodePatcher patcher(call.pid());
    detours.has_handler = detours.has_handler || PlantHandler(call.thread, patcher);
    if (!detours.has_handler || (island.used == 0 && !MapPages(call.thread, island.address, PageSize()))) return;
    island.used += patches[0].bytes.size();
    // A patch becomes reachable only through later patches, so a partial write is safe.
    for (const CodePatch& patch : patches) {
      if (!patcher.Write(patch.address, patch.bytes)) break;
    }
    return;
  }
}

static_assert(offsetof(ClockPage, trapped_reads) == 80 && kTick == 997, "arch/x86_64/counter_detour.cc has these");

bool MapIslandAtTrap(NodeState& node, Thread& thread, uint64_t island) {
  constexpr uint64_t kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
  const SignalsBlocked blocked(thread.tid);
  return CallAtStart(node, thread, thread.process->detours->call_instruction, SYS_mmap,
                     {island, PageSize(), PROT_READ | PROT_EXEC, kFlags, UINT64_MAX, 0}) ==
         static_cast<int64_t>(island);
}

void PlantCounterDetour(NodeState& node, Thread& thread, TrapSite site) {
  constexpr uint64_t kSearchedBytes = 1 << 16;  // on each side, for jumps
  Process& process = *thread.process;
  const uint64_t address = thread.regs.instruction();
  const std::vector<Mapping> found = ReadMappings(process.pid, address, address + 1);
  if (found.empty() || found[0].inode == 0 || found[0].shared || found[0].writable) return;
  site.offset = std::min(address - found[0].start, kSearchedBytes);
  std::vector<uint8_t> code(site.offset + std::min(found[0].end - address, kSearchedBytes));
  if (!ReadMemory(process.pid, address - site.offset, code.data(), code.size())) return;
  if (process.detours->islands.empty()) process.detours->islands = IslandsOf(process.pid);
  for (Detours::Island& island : process.detours->islands) {
    const uint64_t slot = island.address + island.used;
    const std::optional<CounterDetour> detour = DetourOfCounter(code, address - site.offset, site, slot);
    if (!detour.has_value() || island.used + detour->code.size() > PageSize()) continue;
    if (island.used == 0 && !MapIslandAtTrap(node, thread, island.address)) return;
    island.used += detour->code.size();
    CodePatcher patcher(process.pid);
    if (!patcher.Write(slot, detour->code) || !patcher.Write(address, detour->jump)) return;
    const uint32_t packed = process.trap_sites.at(address);
    process.trap_sites[detour->trap] = packed;
    process.detours->stops_at[detour->trap] = kTried;
    return SetInstruction(detour->trap, &thread.regs);
  }
}

}  // namespace

// Breakpoints and counted steps need the original code. Go's signal handler looks up the interrupted instruction.
void CountCounterTrap(NodeState& node, Thread& thread, TrapSite site) {
  const Process& process = *thread.process;
  const uint64_t address = thread.regs.instruction();
  if (node.config->PreemptsAnywhere() || node.config->driver != nullptr || node.lines != nullptr) return;
  if (process.linked_by_go || process.has_own_filter || process.clock_page == nullptr) return;
  uint32_t& traps = process.detours->stops_at[address];
  if (traps == kTried || ++traps < kTrapsUntilDetour) return;
  const bool is_in_use = std::ranges::any_of(node.threads, [&](const auto& other) {
    if (other->state == ThreadState::kDead || other->process->address_space != process.address_space) return false;
    return other->process != &process || other->regs.instruction() - address - 1 < CounterDetour::kJumpBytes - 1;
  });
  if (is_in_use) return;
  traps = kTried;
  PlantCounterDetour(node, thread, site);
}

void KeepInterruptedCode(const Thread& thread) {
  for (uint64_t back = 1; back < CounterDetour::kJumpBytes; ++back) {
    const uint64_t address = thread.regs.instruction() - back;
    if (thread.process->trap_sites.contains(address)) thread.process->detours->stops_at[address] = kTried;
  }
}

std::vector<uint64_t> TakeIslands(Thread& thread) {
  std::vector<Detours::Island>& islands = thread.process->detours->islands;
  islands = IslandsOf(thread.process->pid);
  std::vector<uint64_t> mapped;
  for (Detours::Island& island : islands) {
    if (!MapPages(thread, island.address, PageSize())) continue;
    island.used = PageSize();
    mapped.push_back(island.address);
  }
  return mapped;
}

void CountNeedlessStop(Call& call) {
  CHECK(call.thread.at_call);
  Detours& detours = *call.thread.process->detours;
  const uint64_t address = call.thread.regs.instruction() - SystemCallInstruction().size();
  uint32_t& stops = detours.stops_at[address];
  if (stops == kTried) return;
  detours.stops = std::min(detours.stops + 1, kStopsUntilHandler);
  if (++stops < kStopsUntilDetour || detours.stops < kStopsUntilHandler) return;
  stops = kTried;
  PlantDetour(call, address);
}

}  // namespace gyre
