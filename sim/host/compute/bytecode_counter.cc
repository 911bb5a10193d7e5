// Virtual machines rarely offer an instruction counter, and single-stepping is a thousand times too slow to replace
// one. But CPython's interpreter loop dispatches each bytecode through a table of 256 addresses (computed gotos). gyre
// redirects the table's entries to code that counts and then jumps to the original target. No instruction of the
// interpreter changes, and nothing depends on opcode numbers or on a version's layout.
#include "sim/host/compute/bytecode_counter.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

#include "sim/base/check.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/counting_jump.h"
#include "sim/host/source/python_runtime.h"
#include "sim/host/tracee/code_patcher.h"

namespace gyre {
namespace {

constexpr uint64_t kJumpsAddress = kClockPageAddress + 0x100000;
constexpr uint64_t kJumpsBytes = kOpcodes * kCountingJumpBytes;
constexpr uint64_t kCounterAddress = kClockPageAddress + 0x200000;

}  // namespace

void InstallBytecodeCounter(Thread& thread) {
  CHECK(thread.at_call);
  Process& process = *thread.process;
  if (std::exchange(process.bytecodes.is_sought, true)) return;
  const std::optional<PythonRuntime> runtime = FindPython(process.pid);
  if (!runtime.has_value()) return;
  std::optional<OpcodeTable> table = FindOpcodeTable(process.pid, *runtime, process.bytecodes.moved_table);
  if (!table.has_value()) return;
  std::vector<uint8_t> jumps;
  table->Redirect([&](uint64_t, uint64_t target) {
    const uint64_t address = kJumpsAddress + jumps.size();
    std::ranges::copy(CountingJump(address, kCounterAddress, target), std::back_inserter(jumps));
    return address;
  });
  CodePatcher patcher(process.pid);
  process.bytecodes.is_installed = !jumps.empty() && MapPages(thread, kJumpsAddress, kJumpsBytes) &&
                                   MapPages(thread, kCounterAddress, PageSize(), PROT_READ | PROT_WRITE) &&
                                   patcher.Write(kJumpsAddress, jumps) && patcher.Write(table->address, table->entries);
}

int64_t BytecodesRun(const Process& process) {
  CHECK(process.bytecodes.is_installed);
  int64_t left = 0;
  ReadValue(process.pid, kCounterAddress, &left);
  return process.bytecodes.next_stop - left;
}

void StopAtBytecode(Process& process, int64_t number) {
  WriteValue(process.pid, kCounterAddress, number - BytecodesRun(process));
  process.bytecodes.next_stop = number;
}

bool IsAtBytecodeStop(Thread& thread) {
  if (!thread.process->bytecodes.is_installed) return false;
  return thread.regs.Read(thread.tid) && thread.regs.instruction() - kJumpsAddress < kJumpsBytes;
}

}  // namespace gyre
