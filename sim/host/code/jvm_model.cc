#include "sim/host/code/jvm_model.h"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>
#include <string>
#include <utility>

#include "sim/host/arch/cpu_model.h"
#include "sim/host/code/image.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

// The queries are among the first pieces of code that a JVM generates.
constexpr uint64_t kSearchedCodeBytes = 128 << 10;

void ProtectCode(NodeState& node, Thread& thread, uint64_t start, uint64_t size, uint64_t protection) {
  if (thread.at_call) return static_cast<void>(InjectCall(thread, SYS_mprotect, {start, size, protection}));
  const SignalsBlocked blocked(thread.tid);
  CallAtStart(node, thread, thread.guarded_code.call_instruction, SYS_mprotect, {start, size, protection});
}

bool HasCodeCache(const Thread& thread) {
  // The JVM tests executable memory on a single page before.
  return std::ranges::any_of(ReadMappings(thread.tid), [](const Mapping& each) {
    return each.writable && each.executable && each.end - each.start > PageSize();
  });
}

}  // namespace

void GuardIfJvmCode(Call& call) {
  constexpr uint64_t kFlags = MAP_FIXED | MAP_ANONYMOUS;
  const auto is_jvm = [](const std::string& mapping) { return mapping.ends_with("/libjvm.so"); };
  Thread& thread = call.thread;
  if (!HasModelInstructions() || (call.args[3] & kFlags) != kFlags ||
      std::ranges::none_of(thread.process->scanned, is_jvm) || HasCodeCache(thread)) {
    return;
  }
  Registers before_call = thread.regs;
  before_call.RepeatCall();
  thread.guarded_code.call_instruction = before_call.instruction();
  thread.guarded_code.sizes[call.args[0]] = call.args[1];
  call.ReplaceArgument(2, PROT_READ | PROT_WRITE);
}

bool HandleGuardFault(NodeState& node, Thread& thread) {
  siginfo_t info = {};
  if (thread.guarded_code.sizes.empty() || ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) != 0 ||
      info.si_code != SEGV_ACCERR || !thread.regs.Read(thread.tid)) {
    return false;
  }
  const auto address = reinterpret_cast<uint64_t>(info.si_addr);
  for (const auto& [start, size] : thread.guarded_code.sizes) {
    if (address - start >= size) continue;
    const bool executes = address == thread.regs.instruction();
    if (executes) PatchModelQueries(node, *thread.process, start, std::min(size, kSearchedCodeBytes));
    // Code that writes to its own mapping could never finish under the guard.
    if (!executes && thread.regs.instruction() - start < size) {
      ReleaseGuardedCode(node, thread);
    } else {
      ProtectCode(node, thread, start, size, PROT_READ | (executes ? PROT_EXEC : PROT_WRITE));
    }
    return true;
  }
  return false;
}

void ReleaseGuardedCode(NodeState& node, Thread& thread) {
  for (const auto& [start, size] : std::exchange(thread.guarded_code.sizes, {})) {
    ProtectCode(node, thread, start, size, PROT_READ | PROT_WRITE | PROT_EXEC);
  }
}

}  // namespace gyre
