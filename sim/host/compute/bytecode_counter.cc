// Virtual machines rarely offer an instruction counter, and single-stepping is a thousand times too slow to replace
// one. But CPython's interpreter loop dispatches each bytecode through a table of 256 addresses (computed gotos). gyre
// redirects the table's entries to code that counts and then jumps to the original target. No instruction of the
// interpreter changes, and nothing depends on opcode numbers or on a version's layout.
//
// The table has no symbol. It is found as the window of 256 code addresses with the most distinct targets inside the
// loop. Entries that point outside the loop, to opcodes that the compiler moved away as cold, are left unchanged.
//
// Not supported: interpreters that dispatch by tail calls (an option in 3.14), which have no such table.
#include "sim/host/compute/bytecode_counter.h"

#include <sys/mman.h>

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/arch/counting_jump.h"
#include "sim/host/source/python_runtime.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

constexpr size_t kMinTargets = 32;  // distinct targets in the loop; more than any other table has
// Next to the clock page (vdso_page.cc), far from where the kernel puts anything.
constexpr uint64_t kJumpsAddress = 0x600000100000;
constexpr uint64_t kJumpsBytes = kOpcodes * kCountingJumpBytes;
constexpr uint64_t kCounterAddress = 0x600000200000;

bool MapAt(Thread& thread, uint64_t address, uint64_t size, uint64_t protection) {
  constexpr uint64_t kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
  return InjectCall(thread, SYS_mmap, {address, size, protection, kFlags, ~uint64_t{0}, 0}) ==
         static_cast<int64_t>(address);
}

}  // namespace

bool IsInLoop(const PythonRuntime& runtime, uint64_t address) {
  return address >= runtime.loop && address < runtime.loop_end;
}

std::optional<DispatchTable> FindDispatchTable(pid_t pid, const PythonRuntime& runtime) {
  const auto code = std::find_if(runtime.mappings.begin(), runtime.mappings.end(), [&](const Mapping& mapping) {
    return runtime.loop >= mapping.start && runtime.loop < mapping.end;
  });
  std::optional<DispatchTable> table;
  size_t most = kMinTargets - 1;
  for (const Mapping& mapping : runtime.mappings) {
    if (mapping.writable || mapping.executable) continue;
    std::vector<uint64_t> words((mapping.end - mapping.start) / sizeof(uint64_t));
    if (!ReadMemory(pid, mapping.start, words.data(), mapping.end - mapping.start)) continue;
    size_t in_row = 0;
    size_t in_loop = 0;  // among the last kOpcodes words
    for (size_t i = 0; i < words.size(); ++i) {
      if (words[i] < code->start || words[i] >= code->end) {
        in_row = in_loop = 0;
        continue;
      }
      in_loop += IsInLoop(runtime, words[i]) ? 1 : 0;
      if (++in_row > kOpcodes) in_loop -= IsInLoop(runtime, words[i - kOpcodes]) ? 1 : 0;
      if (in_row < kOpcodes || in_loop <= most) continue;
      const absl::Span<const uint64_t> window(&words[i + 1 - kOpcodes], kOpcodes);
      std::set<uint64_t> targets;
      for (const uint64_t entry : window) {
        if (IsInLoop(runtime, entry)) targets.insert(entry);
      }
      if (targets.size() <= most) continue;
      most = targets.size();
      table = {mapping.start + (i + 1 - kOpcodes) * sizeof(uint64_t), {window.begin(), window.end()}};
    }
  }
  return table;
}

void InstallBytecodeCounter(Thread& thread) {
  Process& process = *thread.process;
  if (std::exchange(process.bytecodes.is_sought, true)) return;
  const std::optional<PythonRuntime> runtime = FindPython(process.pid);
  if (!runtime.has_value()) return;
  std::optional<DispatchTable> table = DispatchTable{process.bytecodes.moved_table, std::vector<uint64_t>(kOpcodes)};
  if (table->address == 0 ||
      !ReadMemory(process.pid, table->address, table->entries.data(), kOpcodes * sizeof(uint64_t))) {
    table = FindDispatchTable(process.pid, *runtime);
  }
  if (!table.has_value()) return;
  std::vector<uint8_t> jumps;
  for (uint64_t& entry : table->entries) {
    if (!IsInLoop(*runtime, entry)) continue;
    const uint64_t address = kJumpsAddress + jumps.size();
    const std::vector<uint8_t> jump = CountingJump(address, kCounterAddress, std::exchange(entry, address));
    if (jump.empty()) return;
    jumps.insert(jumps.end(), jump.begin(), jump.end());
  }
  process.bytecodes.is_installed =
      MapAt(thread, kJumpsAddress, kJumpsBytes, PROT_READ | PROT_EXEC) &&
      MapAt(thread, kCounterAddress, PageSize(), PROT_READ | PROT_WRITE) &&
      WriteCode(process.pid, kJumpsAddress, jumps.data(), jumps.size()) &&
      WriteCode(process.pid, table->address, table->entries.data(), kOpcodes * sizeof(uint64_t));
}

int64_t BytecodesRun(const Process& process) {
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
