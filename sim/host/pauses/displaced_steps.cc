#include "sim/host/pauses/displaced_steps.h"

#include <sys/ptrace.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "sim/host/code/handler_planting.h"
#include "sim/host/tracee/code_patcher.h"

namespace gyre {
namespace {

constexpr size_t kSlotsPerPage = 4096 / DisplacedCode::kMaxBytes;
constexpr size_t kMaxInstructionBytes = 15;

std::optional<DisplacedCode> WriteCopy(pid_t tid, const Breakpoint& breakpoint, uint64_t slot) {
  std::array<uint8_t, kMaxInstructionBytes> original{};
  if (!ReadValue(tid, breakpoint.address, &original)) return std::nullopt;
  std::memcpy(original.data(), &breakpoint.sites.back().original, BreakpointInstruction().size());
  std::optional<DisplacedCode> code = Displace(original, breakpoint.address, slot);
  return code.has_value() && CodePatcher(tid).Write(slot, code->bytes) ? code : std::nullopt;
}

}  // namespace

uint64_t DisplacedSteps::AddressOf(size_t slot) const {
  return pages_[slot / kSlotsPerPage] + slot % kSlotsPerPage * DisplacedCode::kMaxBytes;
}

void DisplacedSteps::Prepare(Thread& thread) {
  if (std::exchange(is_prepared_, true)) return;
  const bool was_at_call = std::exchange(thread.at_call, true);
  pages_ = TakeIslands(thread);
  thread.at_call = was_at_call;
  slots_.resize(pages_.size() * kSlotsPerPage);
}

bool DisplacedSteps::Begin(Thread& thread, const Breakpoint& breakpoint) {
  if (pages_.empty()) return false;
  const uint64_t address = breakpoint.address;
  const auto distance = [&](uint64_t page) { return std::max(page, address) - std::min(page, address); };
  const auto nearest = static_cast<size_t>(std::ranges::min_element(pages_, {}, distance) - pages_.begin());
  const size_t index = nearest * kSlotsPerPage + address % kSlotsPerPage;
  Slot& slot = slots_[index];
  if (slot.address != address) slot = {address, WriteCopy(thread.tid, breakpoint, AddressOf(index))};
  if (slot.code.has_value()) SetInstruction(AddressOf(index), &thread.regs);
  return slot.code.has_value();
}

void DisplacedSteps::End(Thread& thread) {
  const uint64_t at = thread.regs.instruction();
  for (size_t page = 0; page < pages_.size(); ++page) {
    if (at - pages_[page] >= kSlotsPerPage * DisplacedCode::kMaxBytes) continue;
    const size_t index = page * kSlotsPerPage + (at - pages_[page]) / DisplacedCode::kMaxBytes;
    const Slot& slot = slots_[index];
    if (!slot.code.has_value()) return;
    SetInstruction(at == AddressOf(index) ? slot.address : slot.code->next, &thread.regs);
    thread.regs.WriteChanges(thread.tid);
    // SIGFPE and SIGILL report the address of the instruction.
    siginfo_t info;
    if (ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) != 0) return;
    if (reinterpret_cast<uint64_t>(info.si_addr) != at) return;
    std::memcpy(&info.si_addr, &slot.address, sizeof slot.address);
    ptrace(PTRACE_SETSIGINFO, thread.tid, nullptr, &info);
  }
}

}  // namespace gyre
